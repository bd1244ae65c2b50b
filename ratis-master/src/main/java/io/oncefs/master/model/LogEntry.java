package io.oncefs.master.model;

/** Holds a logged command with the leader's timestamps. */
public record LogEntry(Stamp stamp, Command command) {}
