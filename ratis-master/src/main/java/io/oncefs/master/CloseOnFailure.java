package io.oncefs.master;

import java.util.ArrayDeque;
import java.util.Deque;

/** Collects opened resources, and closes them in reverse order if a later one fails to open. */
final class CloseOnFailure {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  <T extends AutoCloseable> T add(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Closes every resource, and adds each failure to {@code reason} as a suppressed exception. */
  void closeAll(Exception reason) {
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception alsoFailed) {
        reason.addSuppressed(alsoFailed);
      }
    }
  }
}
