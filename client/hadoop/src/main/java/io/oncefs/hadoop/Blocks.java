package io.oncefs.hadoop;

import io.oncefs.client.ChunkLocation;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.BlockLocation;

/**
 * Presents a file's chunks as blocks. Hadoop expects every block but the last to be full, so a
 * chunk that is too small for its location to matter is joined with its neighbor.
 */
final class Blocks {
  private static final long SMALL_BYTES = 1 << 20;

  private Blocks() {}

  /** Returns the blocks of consecutive chunks. Joining makes none longer than the block size. */
  static BlockLocation[] of(List<ChunkLocation> chunks, long blockBytes) {
    List<ChunkLocation> joined = new ArrayList<>();
    for (ChunkLocation each : chunks) {
      ChunkLocation last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null
          && Math.min(last.length(), each.length()) < SMALL_BYTES
          && last.length() + each.length() <= blockBytes) {
        ChunkLocation longer = last.length() > each.length() ? last : each;
        joined.set(
            joined.size() - 1,
            new ChunkLocation(
                last.offset(),
                last.length() + each.length(),
                longer.servers(),
                longer.tier(),
                last.storedBytes() + each.storedBytes(),
                longer.key(),
                0));
      } else {
        joined.add(each);
      }
    }
    return joined.stream().map(Blocks::block).toArray(BlockLocation[]::new);
  }

  private static BlockLocation block(ChunkLocation chunk) {
    String[] hosts =
        chunk.servers().stream()
            .map(each -> each.substring(0, each.lastIndexOf(':')))
            .toArray(String[]::new);
    return new BlockLocation(
        chunk.servers().toArray(String[]::new), hosts, chunk.offset(), chunk.length());
  }
}
