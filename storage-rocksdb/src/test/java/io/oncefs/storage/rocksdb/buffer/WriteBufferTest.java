package io.oncefs.storage.rocksdb.buffer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk.Run;
import io.oncefs.storage.rocksdb.format.PayloadPart;
import io.oncefs.storage.rocksdb.format.Pieces;
import io.oncefs.storage.rocksdb.format.Scratch;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What is kept is read as it came, until files or rows have it, and none of it is missed there. */
class WriteBufferTest {
  private static final ChunkId CHUNK = new ChunkId(7);
  private static final int BLOCK = BlockPool.BLOCK_BYTES;

  /** A chunk as the kept payload, its file and its rows have it. */
  private static final class Chunk {
    final Scratch scratch = new Scratch();
    private final WriteBuffer kept = new WriteBuffer(64 * BLOCK);
    private final Random random;
    private final ByteArrayOutputStream all = new ByteArrayOutputStream();
    private final TreeMap<Long, byte[]> rows = new TreeMap<>();
    private final byte[] file = new byte[16 << 20];
    private long fileFrom;
    private long fileTo;

    Chunk(long seed) {
      random = new Random(seed);
    }

    void append() {
      byte[] payload = new byte[random.nextInt(random.nextInt(8) == 0 ? 3 * BLOCK : 3_000)];
      random.nextBytes(payload);
      if (!kept.add(CHUNK, all.size(), Slice.of(payload))) {
        for (int done = 0; done < payload.length; done += Pieces.BYTES_MAX) {
          int end = Math.min(payload.length, done + Pieces.BYTES_MAX);
          rows.put((long) all.size() + done, Arrays.copyOfRange(payload, done, end));
        }
      }
      all.writeBytes(payload);
    }

    void gather() {
      BufferedChunk there = kept.of(CHUNK);
      int blocks = there == null ? 0 : there.fullBefore(random.nextInt(all.size() + 1));
      if (there == null || blocks == 0) {
        return;
      }
      Run run = there.run(blocks);
      if (fileTo != run.offset()) {
        assertTrue(fileTo < run.offset(), "in order");
        fileFrom = run.offset();
      }
      for (int i = 0; i < blocks; i++) {
        int at = (int) run.offset() + i * BLOCK;
        run.blocks().get(i).get(0, file, at, BLOCK);
        assertEquals(Pieces.crc(CHUNK, at, file, at, BLOCK, scratch), run.checksums().get(i));
      }
      fileTo = run.offset() + run.length();
      rows.subMap(run.rowsFrom(), run.rowsTo()).clear();
      there.moved(run);
    }

    void spill() {
      BufferedChunk there = kept.of(CHUNK);
      if (there != null) {
        long done = there.spill(Long.MAX_VALUE, this::addRow);
        there.spilled(done);
        kept.release(CHUNK);
        assertEquals(done == there.end(), kept.of(CHUNK) == null);
      }
    }

    private void addRow(PayloadPart row) {
      rows.put(row.offset(), row.payload().toBytes());
    }

    /** Every byte from one on, looked for as readers do. */
    void assertReads(int from) {
      byte[] expected = all.toByteArray();
      byte[] found = new byte[expected.length];
      int at = from;
      while (at < expected.length) {
        BufferedChunk there = kept.of(CHUNK);
        int count = there == null ? 0 : there.read(at, found, at, 1 + random.nextInt(100_000));
        if (count == 0 && at >= fileFrom && at < fileTo) {
          count = (int) Math.min(1 + random.nextInt(BLOCK), fileTo - at);
          System.arraycopy(file, at, found, at, count);
        }
        if (count == 0) {
          count = fromRows(at, found);
        }
        assertTrue(count > 0, "byte " + at + " is nowhere");
        at += Math.min(count, found.length - at);
      }
      assertArrayEquals(
          Arrays.copyOfRange(expected, from, expected.length),
          Arrays.copyOfRange(found, from, expected.length));
    }

    private int fromRows(int at, byte[] found) {
      for (Map.Entry<Long, byte[]> row = rows.floorEntry((long) at);
          row != null && row.getKey() > at - Pieces.BYTES_MAX;
          row = rows.lowerEntry(row.getKey())) {
        int skip = (int) (at - row.getKey());
        if (skip < row.getValue().length) {
          System.arraycopy(row.getValue(), skip, found, at, row.getValue().length - skip);
          return row.getValue().length - skip;
        }
      }
      return 0;
    }
  }

  @Test
  void whateverHappensToItEveryByteIsSomewhere() throws Exception {
    for (long seed = 0; seed < 200; seed++) {
      Chunk chunk = new Chunk(seed);
      for (int step = 0; step < 300; step++) {
        switch (chunk.random.nextInt(12)) {
          case 0 -> chunk.gather();
          case 1 -> chunk.spill();
          case 2 -> chunk.assertReads((int) chunk.fileFrom);
          default -> chunk.append();
        }
      }
      chunk.assertReads((int) chunk.fileFrom);
    }
  }

  @Test
  void whatIsCutIsGoneAndNothingFollows() throws Exception {
    WriteBuffer kept = new WriteBuffer(64 * BLOCK);
    for (int i = 0; i < 40; i++) {
      assertTrue(kept.add(CHUNK, i * 1_000L, Slice.of(new byte[1_000])));
    }
    BufferedChunk there = kept.of(CHUNK);
    there.cut(20_000);
    byte[] read = new byte[40_000];
    assertEquals(20_000, there.read(0, read, 0, read.length));
    assertEquals(0, there.read(20_000, read, 0, read.length));
    assertEquals(1, there.fullBefore(Long.MAX_VALUE));
    assertFalse(kept.add(CHUNK, 20_000, Slice.of(new byte[1_000])));
    long[] spilled = {0};
    there.spill(Long.MAX_VALUE, row -> spilled[0] += row.payload().length());
    assertEquals(20_000, spilled[0]);
    kept.release(CHUNK);
    assertNotNull(kept.of(CHUNK), "rows do not have it yet");
    there.spilled(20_000);
    kept.release(CHUNK);
    assertNull(kept.of(CHUNK));
    assertEquals(0, kept.bytes());
  }

  /** Where each row begins is kept in Java's heap, which no pool bounds. */
  @Test
  void tinyRowsAreNotKeptForLong() {
    WriteBuffer kept = new WriteBuffer(64 * BLOCK);
    for (int i = 0; i < 100; i++) {
      kept.add(CHUNK, i * 100L, Slice.of(new byte[100]));
    }
    assertFalse(kept.of(CHUNK).isScattered());
    for (int i = 10_000; i < 12_000; i++) {
      kept.add(CHUNK, i, Slice.of(new byte[1]));
    }
    assertTrue(kept.of(CHUNK).isScattered());
  }

  @Test
  void whatThereIsNoMemoryForGoesIntoRowsAndTheRestStays() {
    WriteBuffer kept = new WriteBuffer(2 * BLOCK);
    assertTrue(kept.add(CHUNK, 0, Slice.of(new byte[BLOCK + 1])));
    assertFalse(kept.add(CHUNK, BLOCK + 1, Slice.of(new byte[BLOCK])));
    assertFalse(kept.add(CHUNK, 2 * BLOCK + 1, Slice.of(new byte[1])), "it would leave a gap");
    assertFalse(kept.add(new ChunkId(8), 0, Slice.of(new byte[1])));
    assertNull(kept.of(new ChunkId(8)));
    assertEquals(BLOCK + 1, kept.of(CHUNK).end());
    kept.drop(CHUNK);
    assertTrue(kept.add(new ChunkId(8), 0, Slice.of(new byte[2 * BLOCK])));
  }
}
