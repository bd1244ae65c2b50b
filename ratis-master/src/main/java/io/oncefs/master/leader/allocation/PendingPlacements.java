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
  /** What has not come of it by then will not. */
  private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private record Choice(List<StoreId> to, List<StoreId> from, long untilNanos) {}

  private final Map<FileId, Choice> chosen = new LinkedHashMap<>();
  private final OpenChunkCounts load = new OpenChunkCounts();

  /**
   * A tail may be opened.
   *
   * @param to the primary first
   * @param from where the chunk is that ends with it; empty if there is none
   */
  void add(FileId file, List<StoreId> to, List<StoreId> from, long nowNanos) {
    drop(file);
    chosen.put(file, new Choice(to, from, nowNanos + NANOS_MAX));
    load.add(to);
    load.remove(from);
  }

  /** It was opened, or another choice is made. */
  void drop(FileId file) {
    Choice done = chosen.remove(file);
    if (done != null) {
      takeBack(done);
    }
  }

  private void takeBack(Choice choice) {
    load.remove(choice.to);
    load.add(choice.from);
  }

  /** By how much it changes what each server has to do. */
  OpenChunkCounts load(long nowNanos) {
    Iterator<Choice> oldest = chosen.values().iterator();
    while (oldest.hasNext()) {
      Choice choice = oldest.next();
      if (nowNanos - choice.untilNanos < 0) {
        break;
      }
      oldest.remove();
      takeBack(choice);
    }
    return load;
  }
}
