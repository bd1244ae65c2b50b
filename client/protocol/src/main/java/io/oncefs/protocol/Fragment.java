package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One fragment of an erasure-coded image. It is stored as a sealed chunk of its own, whose
 * description has all these fields, so that restored masters can find a stripe again. The chunk's
 * bytes are in batches of {@link #cellBytes}, which gives a rebuilt fragment the digest of the
 * original.
 *
 * @param image its attempt is the chunk id of the stripe's first fragment. The other ids follow in
 *     order.
 * @param sealedAt the seal of the coded chunk
 * @param index the data fragments come first, from 0
 * @param framed whether the image has format 2, so that no fragment holds the chunk's own bytes
 */
public record Fragment(
    ImageId image,
    Position sealedAt,
    long imageBytes,
    ErasureCode code,
    int index,
    boolean framed) {
  /** The root directory, which has no chunks of its own. */
  public static final FileId FILE = new FileId(1);

  private static final int CELL_BYTES_MAX = 1 << 20;
  private static final int CELLS_MIN = 4;
  private static final int FRAMED = 0x80;

  /** Returns the fragment that a chunk holds, or null if it is an ordinary chunk. */
  public static @Nullable Fragment of(ChunkDescription chunk) {
    ChunkDescription.Predecessor coded = chunk.predecessor();
    if (coded == null || !chunk.file().equals(FILE)) {
      return null;
    }
    long start = chunk.start();
    ErasureCode code = new ErasureCode((int) (start >> 16) & 0xFF, (int) (start >> 8) & 0xFF);
    int index = (int) start & 0x7F;
    return ErasureCode.ALL.contains(code)
            && index < code.fragments()
            && index < chunk.chunk().value()
        ? new Fragment(
            new ImageId(coded.chunk(), chunk.chunk().value() - index),
            coded.sealedAt(),
            start >> 24,
            code,
            index,
            (start & FRAMED) != 0)
        : null;
  }

  /** Returns the description of its chunk. */
  public ChunkDescription describe(List<ReplicaLocation> replicas) {
    long start =
        (imageBytes << 24)
            | ((long) code.data() << 16)
            | ((long) code.parity() << 8)
            | (framed ? FRAMED : 0)
            | index;
    return new ChunkDescription(
        id(),
        FILE,
        start,
        length(),
        replicas,
        new ChunkDescription.Predecessor(image.chunk(), sealedAt, List.of()));
  }

  public ChunkId id() {
    return new ChunkId(image.attempt() + index);
  }

  /**
   * Returns the length of each fragment of the stripe. The last data fragment ends with zeros if
   * the image is too short.
   */
  public long length() {
    return (imageBytes + code.data() - 1) / code.data();
  }

  /** Returns the size of its batches, of which the last may be shorter. */
  public int cellBytes() {
    return (int) Math.min(CELL_BYTES_MAX, (length() + CELLS_MIN - 1) / CELLS_MIN);
  }

  /** Returns the size of the batch that starts at this offset. */
  public int cellBytesAt(long offset) {
    return (int) Math.min(cellBytes(), length() - offset);
  }

  /**
   * Returns the frame that adds the next cell at a position. At the start, it includes batch 0.
   *
   * @param holder the store that gets the frame
   */
  public ChunkReply.Batches frame(Position at, Slice cell, ReplicaLocation holder) {
    ChunkDescription chunk = describe(List.of(holder));
    IdempotencyRecord record =
        TransactionBatch.record(
            Math.max(1, at.lsn()), chunk.start() + at.length(), cell.length(), cell.crc32c());
    return new ChunkReply.Batches(
        at,
        at.lsn() == 0 ? new FirstBatch(chunk, WriterTable.EMPTY) : null,
        List.of(new Batch(List.of(record), cell)));
  }
}
