package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/** Signals that another change of the voters is in progress. Retry after it has finished. */
public final class VotersChanging extends LogException {
  private static final long serialVersionUID = 1L;

  public VotersChanging(@Nullable Throwable cause) {
    super("another change of the voters is in progress", cause);
  }
}
