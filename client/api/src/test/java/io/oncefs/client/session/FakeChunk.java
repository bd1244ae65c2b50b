package io.oncefs.client.session;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Position;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.ReplicaLocation;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One chunk of a fake file: all its replicas are one copy. */
public final class FakeChunk {
  public final ChunkDescription description;

  /** What is committed. */
  final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /** What the replicas hold beyond that: prepared, or aborted by a seal they have not heard of. */
  public byte[] uncommitted = new byte[0];

  public final Map<WriterId, TreeMap<Long, Recorded>> records = new HashMap<>();

  /** A result, and the incarnation whose append it is of. */
  public record Recorded(WriterEpoch epoch, RecordedResult result) {}

  /** The writer rows as of the chunk's end; each chunk has its own copy. */
  final Map<WriterId, FakeRow> rows = new HashMap<>();

  /** Where the masters say that it is. */
  List<ReplicaLocation> validOn;

  long lastEpoch;
  public @Nullable Position sealedAt;

  /** Whether the masters take it for open, as those may that were restored. */
  public boolean sealForgotten;

  /** Whether its primary has heard of the seal. */
  public boolean primaryKnows;

  /** Whether its primary refuses everything, as one that fenced itself or restarted does. */
  public boolean refusing;

  /** Acknowledged in a turn: the primary does not find it until it has told a length. */
  public long unheardSequence;

  FakeChunk(ChunkDescription description) {
    this.description = description;
    this.validOn = description.replicas();
  }

  /** What its primary answers to appends, whatever they are. */
  public @Nullable ChunkReply staleAnswer;

  ChunkId id() {
    return description.chunk();
  }

  long end() {
    return description.start() + bytes.size();
  }

  ChunkInfo info() {
    ChunkDescription placed =
        new ChunkDescription(
            id(),
            description.file(),
            description.start(),
            description.capacity(),
            validOn,
            description.predecessor());
    return new ChunkInfo(placed, sealForgotten ? null : sealedAt);
  }

  /** Whether its replicas know that it is sealed, and where. */
  boolean replicasKnowSeal() {
    return sealedAt != null && uncommitted.length == 0;
  }

  public void seal() {
    if (sealedAt == null) {
      sealedAt = new Position(1 + records.size(), bytes.size(), Digest.NONE);
    }
  }
}
