package io.oncefs.master.leader.allocation;

import io.oncefs.common.FileId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the size of a record that did not fit into a file's tail, until the next tail is opened
 * or refused. If a size is lost, the record misses another tail, whose primary reports it again.
 */
final class WaitingRecords {
  /** After this time, the record's writer is assumed to have gone. */
  private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<FileId, Waiting> byFile = new HashMap<>();

  private record Waiting(int bytes, long sinceNanos) {
    boolean isExpired(long nowNanos) {
      return nowNanos - sinceNanos > EXPIRY_NANOS;
    }
  }

  void add(FileId file, int bytes, long nowNanos) {
    byFile.values().removeIf(each -> each.isExpired(nowNanos));
    byFile.put(file, new Waiting(bytes, nowNanos));
  }

  /** Returns the size of the file's waiting record, or 0 if it has none. */
  int bytes(FileId file, long nowNanos) {
    Waiting waiting = byFile.get(file);
    return waiting == null || waiting.isExpired(nowNanos) ? 0 : waiting.bytes();
  }

  void remove(FileId file) {
    byFile.remove(file);
  }

  void clear() {
    byFile.clear();
  }
}
