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
  /** Of one chunk in one unit. Below, the journal is faster: a file that grows costs more syncs. */
  public static final long BYTES_MIN = 256 << 10;

  /**
   * Kept payload that one unit takes along, of all its chunks. More would hold up its votes: a
   * chunk goes on in the journal then, until the {@code PayloadFlusher} has been there.
   */
  static final long ALONG_BYTES_MAX = 4 << 20;

  private final Map<ChunkId, List<PayloadPart>> parts = new TreeMap<>();
  private final Map<ChunkId, List<PayloadPart>> along = new TreeMap<>();

  private BulkPayload() {}

  /** Chooses for a unit that may be committed. */
  public static BulkPayload of(WriteUnit unit, UnitPlan plan, WriteBuffer kept) {
    BulkPayload bulk = new BulkPayload();
    if (unit.payloadBytes() >= BYTES_MIN) {
      unit.changes().forEach(bulk::add);
      bulk.parts.values().removeIf(each -> bytesOf(each) < BYTES_MIN);
      for (Change each : unit.changes()) {
        if (plan.erasesAny() && plan.erases(each)) {
          bulk.parts.remove(Change.chunkOf(each));
        }
      }
      bulk.boundWhatGoesAlong(kept);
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

  private void boundWhatGoesAlong(WriteBuffer kept) {
    long room = ALONG_BYTES_MAX;
    for (ChunkId each : List.copyOf(chunks())) {
      BufferedChunk there = kept.of(each);
      long bytes = there == null ? 0 : there.unspilledBytes();
      if (bytes > room) {
        parts.remove(each);
      } else {
        room -= bytes;
      }
    }
  }

  /** Whether all of the unit goes through the journal. */
  public boolean isEmpty() {
    return parts.isEmpty();
  }

  /** Those whose payload goes to their files, ascending. */
  public Set<ChunkId> chunks() {
    return parts.keySet();
  }

  /** Of one of {@link #chunks}, in order of offset. */
  public List<PayloadPart> partsOf(ChunkId chunk) {
    return Objects.requireNonNull(parts.get(chunk));
  }

  /** Adds what comes before the unit in one of its {@link #chunks}. */
  public void takeAlong(ChunkId chunk, List<PayloadPart> earlier) {
    if (!earlier.isEmpty()) {
      partsOf(chunk).addAll(0, earlier);
      along.put(chunk, earlier);
    }
  }

  /** What was {@link #takeAlong taken along}: of each chunk parts that follow each other. */
  public Map<ChunkId, List<PayloadPart>> along() {
    return along;
  }

  public long payloadBytes() {
    long bytes = 0;
    for (List<PayloadPart> each : parts.values()) {
      bytes += bytesOf(each);
    }
    return bytes;
  }

  private static long bytesOf(List<PayloadPart> parts) {
    long bytes = 0;
    for (PayloadPart each : parts) {
      bytes += each.payload().length();
    }
    return bytes;
  }
}
