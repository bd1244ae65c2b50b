package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply.Digests;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes the digests of a store's replicas for one page of the census.
 *
 * <p>Chunk ids are divided into ranges of {@link #IDS_PER_RANGE}. The digest of a range is the sum
 * of the {@linkplain #hash hashes} of its sealed replicas, so the masters can update theirs one
 * replica at a time. The masters store these digests, so the size of a range and the hash are part
 * of their format.
 */
public final class RangeDigests {
  public static final int IDS_PER_RANGE = 1 << 14;

  /** The end of a page that covers all remaining ranges. */
  public static final long NO_END = Long.MAX_VALUE / IDS_PER_RANGE;

  /** A page ends with the range in which it reaches this many replicas. */
  private static final int REPLICAS_PER_PAGE = 50_000;

  private final int max;
  private final SortedMap<Long, Long> digests = new TreeMap<>();
  private final List<ReplicaSummary> unsealed = new ArrayList<>();
  private long replicas;
  private long lastRange;
  private long endRange = NO_END;

  /** Starts a page with at most {@code max} digests. */
  public RangeDigests(int max) {
    this.max = max;
  }

  public static long rangeOf(long chunk) {
    return chunk / IDS_PER_RANGE;
  }

  /** Returns the lowest valid chunk id in a range. */
  public static long firstIn(long range) {
    return Math.max(1, range * IDS_PER_RANGE);
  }

  /** Returns what a replica that is sealed at this position adds to the digest of its range. */
  public static long hash(ChunkId chunk, Position sealedAt) {
    return Digest.NONE
        .with(chunk.value())
        .with(sealedAt.lsn())
        .with(sealedAt.length())
        .with(sealedAt.digest().value())
        .value();
  }

  /**
   * Adds the next replica, in ascending order of chunk id.
   *
   * @return false if the page has ended before this replica. No further one may be added then.
   */
  public boolean add(ReplicaSummary replica) {
    long range = rangeOf(replica.chunk().value());
    if (range > lastRange
        && (replicas >= REPLICAS_PER_PAGE || digests.size() >= max || unsealed.size() >= max)) {
      endRange = range;
      return false;
    }
    lastRange = range;
    replicas++;
    if (replica.state() == ReplicaState.SEALED) {
      digests.merge(range, hash(replica.chunk(), replica.prepared()), Long::sum);
    } else if (unsealed.size() < Limits.PAGE_MAX) {
      unsealed.add(replica);
    } else {
      // No master has this term in its digest, so the range will be listed.
      digests.merge(range, Digest.NONE.with(replica.chunk().value()).value(), Long::sum);
    }
    return true;
  }

  /** Returns the page. Unless {@link #add} has refused a replica, it is the last one. */
  public Digests page() {
    return new Digests(digests, unsealed, endRange);
  }
}
