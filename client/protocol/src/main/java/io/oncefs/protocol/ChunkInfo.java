package io.oncefs.protocol;

import io.oncefs.common.Checks;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A chunk as the masters record it. In a file's chunk list, it also says which bytes of the file
 * the chunk holds.
 *
 * @param description for a sealed chunk, its replicas are the valid ones. Its file and start say
 *     where the chunk was written, which differs from where it is used if it is shared.
 * @param sealedAt null while it is open
 * @param extent null if the file uses the whole chunk, at the offset where it was written
 * @param tier the tier that has the chunk's image; empty if none. The description then also names
 *     servers that read the image for a client.
 * @param dataFragments if the image is erasure coded, those of its data fragments that are on live
 *     servers. There are none unless it is plain.
 * @param image null if it has none
 * @param racks the rack of each replica in the description; empty if the cluster has no racks, or
 *     the masters are too old to say
 */
public record ChunkInfo(
    ChunkDescription description,
    @Nullable Position sealedAt,
    @Nullable Extent extent,
    String tier,
    List<DataFragment> dataFragments,
    @Nullable Image image,
    List<String> racks) {
  public ChunkInfo {
    dataFragments = List.copyOf(dataFragments);
    racks = List.copyOf(racks);
    Checks.argument(
        racks.isEmpty() || racks.size() == description.replicas().size(),
        "each replica needs a rack");
  }

  public ChunkInfo(ChunkDescription description, @Nullable Position sealedAt) {
    this(description, sealedAt, null, "", List.of(), null, List.of());
  }

  /**
   * Maps {@code length} bytes at the file offset {@code start} to the bytes at {@code
   * offsetInChunk}.
   */
  public record Extent(long start, long offsetInChunk, long length) {}

  /**
   * Says how many bytes the chunk's image takes, and how it is stored.
   *
   * @param keyDestroyed whether its key was destroyed and the chunk has no replica, so that it can
   *     never be read again
   */
  public record Image(long bytes, ImageEncoding encoding, boolean keyDestroyed) {}

  /**
   * Names the server that can send {@code length} bytes at an offset in the chunk from its own
   * disk.
   */
  public record DataFragment(long offset, long length, ReplicaLocation holder) {}

  /**
   * Returns the data fragment with the byte at this offset in the chunk, or null if none is named.
   */
  public @Nullable DataFragment dataFragmentAt(long offset) {
    for (DataFragment each : dataFragments) {
      if (offset >= each.offset() && offset - each.offset() < each.length()) {
        return each;
      }
    }
    return null;
  }

  /** Whether a replica of this chunk is known to be in a rack. An empty name is no rack. */
  public boolean isInRack(ReplicaLocation replica, String rack) {
    int index = rack.isEmpty() || racks.isEmpty() ? -1 : description.replicas().indexOf(replica);
    return index >= 0 && racks.get(index).equals(rack);
  }

  public ChunkInfo withRacks(List<String> ofReplicas) {
    return new ChunkInfo(description, sealedAt, extent, tier, dataFragments, image, ofReplicas);
  }

  /** Returns this open chunk as it is after its seal, as far as the position tells. */
  public ChunkInfo sealed(Position at) {
    return new ChunkInfo(description, at).withRacks(racks);
  }

  /** Whether the chunk has an image in a bucket. */
  public boolean isInBucket() {
    return !tier.isEmpty() && ErasureCode.named(tier) == null;
  }

  /** Returns the chunks that a master's reply names. */
  public static List<ChunkInfo> allIn(MasterReply reply) {
    List<ChunkInfo> chunks = new ArrayList<>();
    ChunkInfo further = null;
    if (reply instanceof MasterReply.Claimed claimed) {
      return allIn(claimed.reply());
    } else if (reply instanceof MasterReply.Status status && status.contents() != null) {
      return allIn(status.contents().chunks());
    } else if (reply instanceof MasterReply.Chunks page) {
      chunks.addAll(page.chunks());
      FileLayout layout = page.layout();
      further = layout == null ? null : layout.lastChunk();
    } else if (reply instanceof MasterReply.Chunk one) {
      further = one.chunk();
    } else if (reply instanceof MasterReply.SealDecided decided) {
      further = decided.nextTail();
    }
    if (further != null) {
      chunks.add(further);
    }
    return chunks;
  }

  /** Returns a master's reply in which each chunk is changed. */
  public static MasterReply mapAllIn(MasterReply reply, UnaryOperator<ChunkInfo> change) {
    if (reply instanceof MasterReply.Status status && status.contents() != null) {
      MasterReply.Contents contents = status.contents();
      return new MasterReply.Status(
          status.status(),
          status.lostKey(),
          new MasterReply.Contents(contents.attributes(), contents.chunks().map(change)));
    } else if (reply instanceof MasterReply.Chunks page) {
      return page.map(change);
    } else if (reply instanceof MasterReply.Chunk one) {
      return new MasterReply.Chunk(change.apply(one.chunk()));
    } else if (reply instanceof MasterReply.SealDecided decided && decided.nextTail() != null) {
      return new MasterReply.SealDecided(
          decided.chunk(), decided.at(), change.apply(decided.nextTail()));
    }
    return reply;
  }

  public boolean isOpen() {
    return sealedAt == null;
  }

  /** Returns the file offset of the first byte that the file uses. */
  public long start() {
    return extent == null ? description.start() : extent.start();
  }

  /** Returns the offset of that byte in the chunk. */
  public long offsetInChunk() {
    return extent == null ? 0 : extent.offsetInChunk();
  }

  /**
   * Returns the file offset after the last byte that the file uses; for an open chunk, its start.
   */
  public long end() {
    return start() + (extent != null ? extent.length() : sealedAt == null ? 0 : sealedAt.length());
  }

  /**
   * Returns whether these bytes were appended to the given file, at the offset where it has them.
   */
  public boolean wasAppendedTo(FileId file) {
    return description.file().equals(file)
        && description.start() == start()
        && offsetInChunk() == 0;
  }

  /**
   * Whether it is part of a {@linkplain FileLayout#reinstatedLength reinstated prefix}, at the
   * offsets where it was appended. A chunk of a transaction or a concat has moved, and has records
   * of other writers.
   */
  public boolean isInheritedUpTo(long reinstatedLength) {
    return !isOpen()
        && end() <= reinstatedLength
        && description.start() + offsetInChunk() == start();
  }
}
