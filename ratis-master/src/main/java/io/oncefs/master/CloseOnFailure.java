package io.oncefs.master;

import java.util.ArrayDeque;
import java.util.Deque;

/** Collects opened resources, and closes them in reverse order if a later one fails to open. */
final class CloseOnFailure {
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  <T extends AutoCloseable> T keep(T part) {
    parts.push(part);
    return part;
  }

  /** Closes everything; what fails on the way is noted with the reason for closing. */
  void closeAll(Exception reason) {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception alsoFailed) {
        reason.addSuppressed(alsoFailed);
      }
    }
  }
}
