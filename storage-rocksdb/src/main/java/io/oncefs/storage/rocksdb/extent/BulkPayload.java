package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.UnitPlan;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk;
import io.oncefs.storage.rocksdb.buffer.WriteBuffer;
import io.oncefs.storage.rocksdb.format.PayloadPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Selects the payload of a write unit that bypasses the journal: that of chunks with a large
 * append. It is written once, to the chunk's file ({@link ChunkFiles}). Earlier payload in the
 * {@link WriteBuffer} goes with it, because a file is in chunk order.
 */
public final class BulkPayload {
  /**
   * The least payload of one chunk in one unit. Below it the journal is faster, because growing a
   * file costs more syncs.
   */
  public static final long BYTES_MIN = 256 << 10;

  /**
   * Limits the buffered payload that one unit moves to files, because that delays its votes. A
   * chunk with more continues in the journal until {@code PayloadFlusher} has run.
   */
  static final long PREPENDED_BYTES_MAX = 4 << 20;

  private final Map<ChunkId, List<PayloadPart>> parts = new TreeMap<>();
  private final Map<ChunkId, List<PayloadPart>> prepended = new TreeMap<>();

  private BulkPayload() {}

  /** Selects the bulk payload of a valid unit. */
  public static BulkPayload of(WriteUnit unit, UnitPlan plan, WriteBuffer buffer) {
    BulkPayload bulk = new BulkPayload();
    if (unit.payloadBytes() >= BYTES_MIN) {
      unit.changes().forEach(bulk::add);
      bulk.parts.values().removeIf(each -> bytesOf(each) < BYTES_MIN);
      for (Change each : unit.changes()) {
        if (plan.erasesAny() && plan.erases(each)) {
          bulk.parts.remove(Change.chunkOf(each));
        }
      }
      bulk.limitPrepended(buffer);
    }
    return bulk;
  }

  private void add(Change change) {
    if (change instanceof Change.Append append && append.batch().payload().length() > 0) {
      parts
          .computeIfAbsent(append.chunk(), chunk -> new ArrayList<>())
          .add(new PayloadPart(append.before().length(), append.batch().payload()));
    }
  }

  private void limitPrepended(WriteBuffer buffer) {
    long room = PREPENDED_BYTES_MAX;
    for (ChunkId each : List.copyOf(chunks())) {
      BufferedChunk buffered = buffer.of(each);
      long bytes = buffered == null ? 0 : buffered.unspilledBytes();
      if (bytes > room) {
        parts.remove(each);
      } else {
        room -= bytes;
      }
    }
  }

  /** Whether the whole unit goes through the journal. */
  public boolean isEmpty() {
    return parts.isEmpty();
  }

  /** Returns the chunks whose payload goes to their files, in ascending order. */
  public Set<ChunkId> chunks() {
    return parts.keySet();
  }

  /** Returns the parts of one of the {@link #chunks}, in order of offset. */
  public List<PayloadPart> partsOf(ChunkId chunk) {
    return Objects.requireNonNull(parts.get(chunk));
  }

  /** Prepends buffered payload to one of the {@link #chunks}. */
  public void prepend(ChunkId chunk, List<PayloadPart> earlier) {
    if (!earlier.isEmpty()) {
      partsOf(chunk).addAll(0, earlier);
      prepended.put(chunk, earlier);
    }
  }

  /** Returns the contiguous parts of each chunk that {@link #prepend} has added. */
  public Map<ChunkId, List<PayloadPart>> prepended() {
    return prepended;
  }

  public long payloadBytes() {
    long bytes = 0;
    for (List<PayloadPart> each : parts.values()) {
      bytes += bytesOf(each);
    }
    return bytes;
  }

  public long payloadBytes(ChunkId chunk) {
    return bytesOf(partsOf(chunk));
  }

  private static long bytesOf(List<PayloadPart> parts) {
    long bytes = 0;
    for (PayloadPart each : parts) {
      bytes += each.payload().length();
    }
    return bytes;
  }
}
