package io.oncefs.chunk.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.engine.ChunkLoader;
import io.oncefs.chunk.engine.RecordPage;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.WriterTable;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares images with the replicas that they were made from. */
class ImageTest {
  private static final ChunkId CHUNK = new ChunkId(7);
  private static final Tier TIER = new Tier("archive", "", "region", "bucket", "", 1);
  private static final String KEY = "image";
  private static final WriterEpoch EPOCH = new WriterEpoch(0);

  private final StoreId self = new StoreId(new Id128(2, 2));
  private final ChunkStore store = new MemoryDisk(new ClusterId(new Id128(1, 1)), self).open();
  private final MemoryBucket bucket = new MemoryBucket();
  private final List<Batch> batches = new ArrayList<>();
  private final List<Position> positions = new ArrayList<>();
  private final ByteArrayOutputStream payload = new ByteArrayOutputStream();
  private Position end = Position.ZERO;
  private ImageLocation image;

  private static WriterId writer(int number) {
    return WriterId.random(new Id128(3, number + 1));
  }

  /** Stores a sealed chunk with random batches, and uploads it. */
  private void upload(SplittableRandom random, int batchCount, int writers, int blockBytes)
      throws Exception {
    List<ReplicaLocation> replicas =
        List.of(new ReplicaLocation(self, new Generation(1), "here:1"));
    FirstBatch first =
        new FirstBatch(
            new ChunkDescription(CHUNK, new FileId(2), 100, 1 << 20, replicas, null),
            WriterTable.EMPTY);
    end = first.after(end);
    WriteUnit unit = new WriteUnit().add(new Change.BeginCopy(first, end));
    long[] sequences = new long[writers];
    for (int i = 0; i < batchCount; i++) {
      List<IdempotencyRecord> records = new ArrayList<>();
      int start = payload.size();
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        int writer = random.nextInt(writers);
        byte[] bytes = new byte[1 + random.nextInt(200)];
        random.nextBytes(bytes);
        sequences[writer] += 1 + random.nextInt(2);
        IdempotencyRecord record =
            new IdempotencyRecord(
                RecordKind.APPEND,
                writer(writer),
                EPOCH,
                0,
                sequences[writer],
                0,
                100L + payload.size(),
                bytes.length,
                Slice.of(bytes).crc32c());
        boolean refused = random.nextInt(10) == 0;
        records.add(refused ? record.asRefused() : record);
        payload.write(bytes, 0, refused ? 0 : bytes.length);
      }
      Batch batch =
          new Batch(records, Slice.copyOf(payload.toByteArray(), start, payload.size() - start));
      batches.add(batch);
      positions.add(end);
      unit.add(new Change.Append(CHUNK, end, batch, batch.after(end), 0));
      end = batch.after(end);
    }
    store.commit(unit.add(new Change.Seal(CHUNK, end)));
    ImageWriter written = new ImageWriter(new LocalReplicas(store), CHUNK, end, blockBytes);
    bucket.put(TIER, KEY, written);
    image = new ImageLocation(TIER, new ImageId(CHUNK, 1), end, written.length());
  }

  private ImageReader open(ImageLocation location) throws IOException {
    return new ImageReader(
        location,
        (offset, length) -> bucket.get(TIER, KEY, offset, length),
        new ImageCache(1 << 20));
  }

  static LongStream seeds() {
    return LongStream.range(0, 30);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersLikeItsReplica(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    // With many writers and large pages, a page has no ranges. With tiny pages, the footer needs a
    // second download.
    int writers = seed % 3 == 0 ? 200 : 3;
    upload(
        random,
        1 + random.nextInt(seed % 5 == 1 ? 1_500 : 200),
        writers,
        seed % 5 == 1 ? 50 : 1 + random.nextInt(20_000));
    ImageReader reader = open(image);
    reader.verify();
    assertEquals(ChunkLoader.writersAsOf(store, CHUNK, end, 0), reader.writers());
    assertEquals(store.firstBatch(CHUNK), reader.batches(0, 1).first());
    for (int i = 0; i < 50; i++) {
      int offset = random.nextInt(payload.size());
      Slice read = reader.payload(offset, 1 + random.nextInt(3_000));
      assertTrue(read.length() > 0);
      assertEquals(Slice.of(payload.toByteArray(), offset, read.length()), read);

      int index = random.nextInt(batches.size());
      Batches frame = reader.batches(index + 1, 1 + random.nextInt(3_000));
      assertEquals(positions.get(index), frame.before());
      assertEquals(batches.subList(index, index + frame.batches().size()), frame.batches());

      long from = 1L + random.nextInt(2 * batches.size() / writers + 2);
      FindRecords find =
          new FindRecords(
              CHUNK,
              writer(random.nextInt(writers)),
              EPOCH,
              from,
              from + random.nextInt(20),
              random.nextBoolean() ? 0 : index,
              1 + random.nextInt(8));
      RecordPage expected = new RecordPage(find, end.lsn());
      store.records(CHUNK, Math.max(1, find.fromLsn()), end.lsn(), expected);
      assertEquals(expected.reply(true, null), reader.find(find));
    }
  }

  @Test
  void aSearchDownloadsOnlyThePageWithItsRecord() throws Exception {
    upload(new SplittableRandom(1), 1_000, 3, 4_000);
    ImageReader reader = open(image);
    IdempotencyRecord wanted = batches.get(500).records().get(0);
    bucket.downloaded = 0;
    assertEquals(
        List.of(),
        ((FoundRecords) reader.find(new FindRecords(CHUNK, writer(99), EPOCH, 1, 9_999, 0, 9)))
            .results());
    assertEquals(0, bucket.downloaded);
    FindRecords find =
        new FindRecords(CHUNK, wanted.writer(), EPOCH, wanted.sequence(), wanted.sequence(), 0, 9);
    assertEquals(wanted.offset(), ((FoundRecords) reader.find(find)).results().get(0).offset());
    assertTrue(
        bucket.downloaded < (image.bytes() - end.length()) / 10, bucket.downloaded + " bytes");
  }

  @Test
  void everyFlippedBitAndEveryTruncationIsFound() throws Exception {
    upload(new SplittableRandom(2), 6, 2, 300);
    byte[] intact = bucket.objects.get(KEY);
    for (int at = 0; at < intact.length; at++) {
      byte[] flipped = intact.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
        bucket.objects.put(KEY, damaged);
        assertThrows(ImageDamaged.class, () -> open(image).verify(), "at " + at);
      }
    }
  }

  @Test
  void refusesTheImageOfAnotherSealOrChunk() throws Exception {
    upload(new SplittableRandom(3), 3, 1, 300);
    assertThrows(
        ImageDamaged.class,
        () -> open(new ImageLocation(TIER, image.id(), positions.get(2), image.bytes())));
    assertThrows(
        ImageDamaged.class,
        () -> open(new ImageLocation(TIER, new ImageId(new ChunkId(8), 1), end, image.bytes())));
  }
}
