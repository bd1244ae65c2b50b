package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fixed properties of an open chunk. The masters log them before any other process learns of
 * the chunk.
 *
 * @param start the file offset of the chunk's first byte
 * @param capacity the length at which it should be sealed. It may grow beyond that while no next
 *     chunk is available.
 * @param replicas its replicas, of which the first is the primary
 * @param predecessor the chunk whose writer table batch 0 inherits; null for the first chunk of a
 *     file
 * @param recordBytesMax the size of the largest record that the file accepts, if a quota has made
 *     the capacity smaller than that; otherwise 0. Only the primary needs it, and it is not stored.
 * @param mirrorVersion 0 unless the chunk is the tail of a copy in a mirror. It then accepts only a
 *     {@link ChunkRequest.Replay} with this version. It is not stored either.
 */
public record ChunkDescription(
    ChunkId chunk,
    FileId file,
    long start,
    long capacity,
    List<ReplicaLocation> replicas,
    @Nullable Predecessor predecessor,
    int recordBytesMax,
    long mirrorVersion) {
  public ChunkDescription {
    replicas = List.copyOf(replicas);
  }

  /** Describes a chunk that is not in a mirror. */
  public ChunkDescription(
      ChunkId chunk,
      FileId file,
      long start,
      long capacity,
      List<ReplicaLocation> replicas,
      @Nullable Predecessor predecessor,
      int recordBytesMax) {
    this(chunk, file, start, capacity, replicas, predecessor, recordBytesMax, 0);
  }

  /**
   * Describes a chunk whose capacity does not limit the size of a record more than its file does.
   */
  public ChunkDescription(
      ChunkId chunk,
      FileId file,
      long start,
      long capacity,
      List<ReplicaLocation> replicas,
      @Nullable Predecessor predecessor) {
    this(chunk, file, start, capacity, replicas, predecessor, 0);
  }

  public ReplicaLocation primary() {
    return replicas.get(0);
  }

  /**
   * Whether the other description has the same chunk, file range, replicas and predecessor.
   * Addresses and the predecessor's valid replicas may differ.
   */
  public boolean isSameAs(ChunkDescription other) {
    return chunk.equals(other.chunk)
        && file.equals(other.file)
        && start == other.start
        && capacity == other.capacity
        && replicasWithoutAddresses().equals(other.replicasWithoutAddresses())
        && hasPredecessor(other.predecessor);
  }

  private List<ReplicaLocation> replicasWithoutAddresses() {
    return replicas.stream().map(ReplicaLocation::withoutAddress).toList();
  }

  private boolean hasPredecessor(@Nullable Predecessor other) {
    Predecessor own = predecessor;
    if (own == null || other == null) {
      return own == null && other == null;
    }
    return own.chunk().equals(other.chunk()) && own.sealedAt().equals(other.sealedAt());
  }

  /**
   * A sealed chunk whose writer table is inherited.
   *
   * @param valid the replicas that hold exactly {@code sealedAt}
   */
  public record Predecessor(ChunkId chunk, Position sealedAt, List<ReplicaLocation> valid) {
    public Predecessor {
      valid = List.copyOf(valid);
    }
  }
}
