package io.oncefs.ops.cli.command;

/** Implemented by options that select the masters of a command. */
public interface MastersOrigin {
  /**
   * Returns whether the default addresses are used. An error message mentions this if no master
   * answers.
   */
  boolean isDefault();
}
