package io.oncefs.protocol;

/** The name and sequence of a committed transaction. */
public record NamedCommit(String name, long sequence) {}
