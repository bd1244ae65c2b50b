package io.oncefs.ops.cli.command;

import java.io.IOException;

/**
 * Signals that the reader of standard output has exited, as {@code head} does when it has enough.
 */
public final class OutputClosed extends IOException {
  private static final long serialVersionUID = 1L;

  public OutputClosed(IOException cause) {
    super("broken pipe", cause);
  }
}
