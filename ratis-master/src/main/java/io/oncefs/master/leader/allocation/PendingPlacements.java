package io.oncefs.master.leader.allocation;

import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks placements of new tails that are not in the log yet, so that they count as load.
 * Otherwise, tails that open at the same time, for example after a chunkserver fails, would all go
 * to the few chunkservers that were least loaded before.
 */
final class PendingPlacements {
  /** A placement that has not been logged after this time is assumed to have failed. */
  private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private record Choice(List<StoreId> to, List<StoreId> from, long untilNanos) {}

  private final Map<FileId, Choice> chosen = new LinkedHashMap<>();
  private final OpenChunkCounts load = new OpenChunkCounts();

  /**
   * Records a proposed placement.
   *
   * @param to the chosen stores, the primary first
   * @param from the stores of the chunk that is sealed by the same command; empty if there is none
   */
  void add(FileId file, List<StoreId> to, List<StoreId> from, long nowNanos) {
    drop(file);
    chosen.put(file, new Choice(to, from, nowNanos + NANOS_MAX));
    load.add(to);
    load.remove(from);
  }

  /** Removes the file's placement, because its tail was opened or is being placed again. */
  void drop(FileId file) {
    Choice done = chosen.remove(file);
    if (done != null) {
      undo(done);
    }
  }

  private void undo(Choice choice) {
    load.remove(choice.to);
    load.add(choice.from);
  }

  /** Returns how the pending placements change the load of each chunkserver. */
  OpenChunkCounts load(long nowNanos) {
    Iterator<Choice> oldest = chosen.values().iterator();
    while (oldest.hasNext()) {
      Choice choice = oldest.next();
      if (nowNanos - choice.untilNanos < 0) {
        break;
      }
      oldest.remove();
      undo(choice);
    }
    return load;
  }
}
