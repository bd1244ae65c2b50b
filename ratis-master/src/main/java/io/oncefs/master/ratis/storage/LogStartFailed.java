package io.oncefs.master.ratis.storage;

import java.io.IOException;

/** Signals that the log could not be started. The message gives the cause and the remedy. */
public final class LogStartFailed extends IOException {
  private static final long serialVersionUID = 1L;

  public LogStartFailed(String message, Throwable cause) {
    super(message, cause);
  }
}
