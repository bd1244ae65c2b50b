package io.oncefs.protocol.tier;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The index of a chunk image. The image starts with the chunk's bytes, and its other sections
 * follow them.
 *
 * @param blockBytes the size of the blocks of those bytes; the last block may be shorter
 * @param blockCrcs the CRC32C of each block
 * @param pages the idempotency records of all batches from LSN 1 on, in order
 * @param firstBatch batch 0
 * @param writers the writer table as of the seal
 */
public record ImageFooter(
    ChunkId chunk,
    Position sealedAt,
    int blockBytes,
    List<Integer> blockCrcs,
    List<Page> pages,
    Section firstBatch,
    Section writers) {
  public ImageFooter {
    blockCrcs = List.copyOf(blockCrcs);
    pages = List.copyOf(pages);
    Checks.argument(
        blockBytes >= 1 && blockCrcs.size() == (sealedAt.length() + blockBytes - 1) / blockBytes,
        "%s blocks of %s bytes do not match a chunk of %s bytes",
        blockCrcs.size(),
        blockBytes,
        sealedAt.length());
  }

  /** Returns the section of one block of the chunk's bytes. */
  public Section block(int index) {
    long offset = (long) index * blockBytes;
    return new Section(
        offset, (int) Math.min(blockBytes, sealedAt.length() - offset), blockCrcs.get(index));
  }

  /** Returns the block with the byte at this offset of the chunk. */
  public Section blockAt(long offset) {
    return block((int) (offset / blockBytes));
  }

  /** A range of the image, with its checksum. */
  public record Section(long offset, int length, int crc32c) {
    public static Section of(long offset, Slice bytes) {
      return new Section(offset, bytes.length(), bytes.crc32c());
    }

    /**
     * Returns at most {@code max} of this section's bytes, from an offset of the image within it.
     */
    public Slice part(Slice bytes, long from, int max) {
      return bytes.slice((int) (from - offset), (int) Math.min(max, end() - from));
    }

    public long end() {
      return offset + length;
    }
  }

  /**
   * Locates the records of consecutive batches.
   *
   * @param before the position before the first batch
   * @param ranges each writer's sequence numbers in the page; null if it has too many writers
   */
  public record Page(Section section, Position before, @Nullable List<SequenceRange> ranges) {
    /**
     * Whether the page may have a record of the writer with a sequence number in this inclusive
     * range.
     */
    public boolean mayHold(WriterId writer, long from, long to) {
      long hash = writer.hash64();
      return ranges == null
          || ranges.stream()
              .anyMatch(
                  each -> each.writerHash() == hash && each.first() <= to && each.last() >= from);
    }
  }

  /** The lowest and highest sequence numbers of the writers with one {@link WriterId#hash64}. */
  public record SequenceRange(long writerHash, long first, long last) {}
}
