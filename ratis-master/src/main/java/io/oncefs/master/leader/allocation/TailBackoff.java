package io.oncefs.master.leader.allocation;

import io.oncefs.common.Backoff;
import io.oncefs.common.FileId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Delays the new tails of a file whose last tails failed to start. The first retry is immediate,
 * and later ones back off exponentially, so that such a file does not fill the chunk table.
 */
final class TailBackoff {
  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final int FILES_MAX = 10_000;

  private final Map<FileId, Failures> failures = new LinkedHashMap<>();

  /** Records that a tail was sealed before it had started. */
  void failed(FileId file, long nowNanos) {
    Failures before = failures.remove(file);
    int count = before == null ? 1 : before.count + 1;
    long delay = count == 1 ? 0 : Backoff.doubled(FIRST_NANOS, count - 2, LONGEST_NANOS);
    if (failures.size() >= FILES_MAX) {
      failures.remove(failures.keySet().iterator().next());
    }
    failures.put(file, new Failures(count, nowNanos + delay));
  }

  /** Records that a tail had started, which ends the backoff. */
  void succeeded(FileId file) {
    failures.remove(file);
  }

  /** Whether the file's last tail failed to start. */
  boolean hasFailed(FileId file) {
    return failures.containsKey(file);
  }

  /** Returns how long the file's next tail must wait; 0 if it need not. */
  long waitNanos(FileId file, long nowNanos) {
    Failures last = failures.get(file);
    return last == null ? 0 : Math.max(0, last.notBeforeNanos - nowNanos);
  }

  void clear() {
    failures.clear();
  }

  private record Failures(int count, long notBeforeNanos) {}
}
