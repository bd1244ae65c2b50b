package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/**
 * Another change of the voters is not finished, so this one was not begun: ask again when it is.
 */
public final class VotersChanging extends LogException {
  private static final long serialVersionUID = 1L;

  public VotersChanging(@Nullable Throwable cause) {
    super("another change of the voters is in progress", cause);
  }
}
