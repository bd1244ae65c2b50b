package io.oncefs.master.model.command;

import io.oncefs.master.model.Stamp;

/** Holds a logged command with the leader's timestamps. */
public record LogEntry(Stamp stamp, Command command) {}
