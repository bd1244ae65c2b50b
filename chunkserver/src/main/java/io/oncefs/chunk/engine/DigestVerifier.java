package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;

/**
 * Reads a whole replica in pieces, and recomputes its digest from batch 0 and every record with its
 * bytes.
 */
public final class DigestVerifier {
  private final ChunkStore store;
  private final ChunkId chunk;
  private final Phase phase;
  private final Position end;
  private Position at = Position.ZERO;

  /** Creates a verifier for a sealed replica. */
  public DigestVerifier(ChunkStore store, ChunkId chunk, Position sealedAt) {
    this(store, chunk, Phase.SEALED, sealedAt);
  }

  /**
   * Creates a verifier for a replica's current content. Later appends to an open replica are
   * ignored.
   */
  public DigestVerifier(ChunkStore store, StoredReplica replica) {
    this(store, replica.chunk(), replica.phase(), replica.prepared());
  }

  private DigestVerifier(ChunkStore store, ChunkId chunk, Phase phase, Position end) {
    this.store = store;
    this.chunk = chunk;
    this.phase = phase;
    this.end = end;
  }

  /** The result of a step. */
  public enum Outcome {
    IN_PROGRESS,
    /** The replica matches its sealed or prepared position. */
    INTACT,
    /** The replica does not exist, or has changed its phase. */
    ABSENT,
    /** The replica is readable, but does not match its position. */
    DIFFERENT
  }

  public ChunkId chunk() {
    return chunk;
  }

  /** Returns the payload bytes read so far. */
  public long readBytes() {
    return at.length();
  }

  /**
   * Verifies the next piece.
   *
   * @param bytes about how much to read
   * @throws StoreDamaged if the replica is damaged
   */
  public Outcome step(int bytes) throws ReadFailed, StoreDamaged {
    StoredReplica replica = store.replica(chunk);
    if (replica == null || replica.phase() != phase) {
      return Outcome.ABSENT;
    }
    if (phase == Phase.SEALED && !replica.prepared().equals(end)) {
      return Outcome.DIFFERENT;
    }
    if (at.lsn() >= end.lsn()) {
      return at.equals(end) ? Outcome.INTACT : Outcome.DIFFERENT;
    }
    Batches frame =
        CopyFrameReader.next(store, new FetchBatches(chunk, end, at.lsn(), Math.max(1, bytes)));
    if (frame == null) {
      // An open replica is being cut by a seal, which removes batches just before the state
      // changes.
      boolean cut = phase == Phase.OPEN;
      return cut || store.replica(chunk) == null ? Outcome.ABSENT : Outcome.DIFFERENT;
    }
    FirstBatch first = frame.first();
    if (first != null) {
      at = first.after(Position.ZERO);
    }
    for (Batch each : frame.batches()) {
      if (!bytesMatch(each)) {
        throw new StoreDamaged(
            chunk, at.length(), "the bytes of a record do not match its checksum", null);
      }
      at = each.after(at);
    }
    return Outcome.IN_PROGRESS;
  }

  /** Whether the payload matches the checksums of the batch's records. */
  public static boolean bytesMatch(Batch batch) {
    int offset = 0;
    for (IdempotencyRecord each : batch.records()) {
      if (each.kind() == RecordKind.APPEND) {
        Slice bytes = batch.payload().slice(offset, each.length());
        if (bytes.crc32c() != each.crc32c()) {
          return false;
        }
        offset += each.length();
      }
    }
    return offset == batch.payload().length();
  }
}
