package io.oncefs.chunk.tier;

import io.oncefs.common.IdGaps;
import io.oncefs.protocol.tier.TierUpload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Remembers the locations to which a chunkserver has uploaded images. Restored masters learn from
 * it where a tier was after their backup. Thread-safe.
 */
public final class UploadHistory {
  /** Beyond this number, the locations that have been unused for longest are forgotten. */
  static final int LOCATIONS_MAX = 256;

  private final Storage storage;

  /** Keeps the history across restarts. Its calls may block. */
  interface Storage {
    List<TierUpload> read() throws IOException;

    /** Replaces the history atomically and durably. */
    void write(List<TierUpload> uploads) throws IOException;
  }

  UploadHistory(Storage storage) {
    this.storage = storage;
  }

  /** Returns a history for a simulated chunkserver. */
  public static UploadHistory inMemory() {
    return new UploadHistory(
        new Storage() {
          private List<TierUpload> stored = List.of();

          @Override
          public List<TierUpload> read() {
            return stored;
          }

          @Override
          public void write(List<TierUpload> uploads) {
            stored = uploads;
          }
        });
  }

  /** Returns the latest upload for each name and location of a tier, the newest first. */
  synchronized List<TierUpload> latest() throws IOException {
    return storage.read();
  }

  /**
   * Records an upload durably. Call it before the upload begins. A record from before a restore is
   * not replaced, because the restored masters may still need it.
   */
  synchronized void record(TierUpload upload) throws IOException {
    List<TierUpload> kept = new ArrayList<>(List.of(upload));
    for (TierUpload each : storage.read()) {
      if (!each.tier().name().equals(upload.tier().name())
          || !each.wentTo(upload.tier())
          || IdGaps.isRestoreBetween(each.attempt(), upload.attempt())
          || IdGaps.isRestoreBetween(upload.attempt(), each.attempt())) {
        kept.add(each);
      } else if (each.attempt() >= upload.attempt()) {
        return;
      }
    }
    storage.write(
        kept.stream()
            .sorted(Comparator.comparingLong(TierUpload::attempt).reversed())
            .limit(LOCATIONS_MAX)
            .toList());
  }
}
