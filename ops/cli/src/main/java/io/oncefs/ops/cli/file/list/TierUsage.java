package io.oncefs.ops.cli.file.list;

import io.oncefs.client.ChunkLocation;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adds up where the bytes of files are stored. */
final class TierUsage {
  private final SortedMap<String, Long> bytesByTier = new TreeMap<>();

  void add(OnceFs fs, FileInfo file) throws OnceFsException {
    if (file.directory() || file.length() == file.firstOffset()) {
      return;
    }
    try {
      for (ChunkLocation each : fs.locations(file.path(), 0, file.length())) {
        bytesByTier.merge(each.tier(), each.length(), Long::sum);
      }
    } catch (NotFound deleted) {
      // A file that was deleted meanwhile takes no space.
    }
  }

  /** Returns the bytes by the name of their tier, or {@code replicated}. */
  SortedMap<String, Long> bytes() {
    return bytesByTier;
  }
}
