package io.oncefs.ops.cli.file.list;

import io.oncefs.client.ChunkLocation;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Adds up where and how the bytes of files are stored. */
final class TierUsage {
  private final SortedMap<String, Totals> byTier = new TreeMap<>();

  /**
   * The logical and the stored size of some bytes.
   *
   * @param keys the names of the keys that encrypt any of them
   */
  record Totals(long bytes, long storedBytes, Set<String> keys) {
    static final Totals NONE = new Totals(0, 0, Set.of());

    Totals plus(Totals other) {
      Set<String> all = new TreeSet<>(keys);
      all.addAll(other.keys);
      return new Totals(bytes + other.bytes, storedBytes + other.storedBytes, all);
    }

    /** Returns the keys as one cell, or null if there is none. */
    @Nullable String keyNames() {
      return keys.isEmpty() ? null : String.join(",", keys);
    }
  }

  void add(OnceFs fs, FileInfo file) throws OnceFsException {
    if (file.directory() || file.length() == file.firstOffset()) {
      return;
    }
    try {
      for (ChunkLocation each : fs.locations(file.path(), 0, file.length())) {
        byTier.merge(
            each.tier(),
            new Totals(
                each.length(),
                each.storedBytes(),
                each.key().isEmpty() ? Set.of() : Set.of(each.key())),
            Totals::plus);
      }
    } catch (NotFound deleted) {
      // A file that was deleted meanwhile takes no space.
    }
  }

  /** Returns the totals by the name of their tier, or {@code replicated}. */
  SortedMap<String, Totals> byTier() {
    return byTier;
  }
}
