package io.oncefs.storage.rocksdb.extent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.chunk.store.StoreSettings;
import io.oncefs.storage.rocksdb.journal.JournalImage;
import io.oncefs.storage.rocksdb.journal.Segment;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksIterator;

/** Units that go around the journal. */
class BulkPayloadTest {
  private static final int MIB = 1 << 20;

  @TempDir Path temporary;
  private StoreToCrash rig;

  @BeforeEach
  void open() throws Exception {
    rig = new StoreToCrash(temporary);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  @Test
  void aLargeUnitGoesToTheChunksFileAndNotToTheJournal() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create());
    long before = JournalImage.of(rig.directory()).end();
    rig.commit(script.append(3 * MIB));
    assertTrue(JournalImage.of(rig.directory()).end() <= before + Segment.BLOCK_BYTES);
    assertEquals(3 * MIB, rig.bulkBytes());
    script.assertHeldBy(rig.store());
    rig.crash();
    script.assertHeldBy(rig.store());
  }

  @Test
  void smallAndLargeUnitsOfOneChunkReadAsOne() throws Exception {
    ChunkScript a = new ChunkScript(1);
    ChunkScript b = new ChunkScript(2);
    rig.commit(a.create(), b.create());
    for (int i = 0; i < 4; i++) {
      rig.commit(a.append(100 * i + 1), b.append(2 * MIB + i, 5));
      rig.commit(a.append(MIB), a.append(MIB, 7), b.append(70_000));
      rig.commit(b.append(3));
    }
    rig.assertReadsAnywhere(a);
    rig.assertReadsAnywhere(b);
    rig.crash();
    rig.assertReadsAnywhere(a);
    rig.assertReadsAnywhere(b);
  }

  @Test
  void smallUnitsBeforeALargeOneGoToTheFileWithIt() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create());
    for (int i = 0; i < 3; i++) {
      rig.commit(script.append(5));
      rig.commit(script.append(70_000));
      rig.commit(script.append(MIB - 70_005));
    }

    assertEquals(3 * MIB, rig.bulkBytes());
    rig.assertReadsAnywhere(script);
    rig.crash();
    rig.assertReadsAnywhere(script);
  }

  @Test
  void whatWentAlongUncommittedCanStillBeCut() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create());
    rig.commit(uncommitted(script.append(8_192)), uncommitted(script.append(50_000)));
    rig.commit(uncommitted(script.append(MIB)));

    rig.commit(script.sealAt(2));

    assertEquals(8_192, rig.bulkBytes());
    assertEquals(0, rig.store().read(script.chunk(), 8_192, 9_000, MIB).length());
    rig.assertReadsAnywhere(script);
    rig.crash();
    rig.assertReadsAnywhere(script);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5})
  void behindWhatIsCommittedASealAfterACrashMayCutAnywhere(int lsn) throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create());
    for (int bytes : new int[] {100, 20_000, 30_000, 7, MIB}) {
      Change.Append next = script.append(bytes);
      rig.commit(committedUpTo(Math.min(3, next.before().lsn()), next));
    }
    rig.crash();

    rig.commit(script.sealAt(lsn));

    assertEquals(ChunkFiles.wholeBlocks(script.position().length()), rig.bulkBytes());
    rig.assertReadsAnywhere(script);
  }

  @Test
  void aStartLeavesNoRowsOfWhatWentAlong() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create(), script.append(70_000));
    rig.commit(script.append(MIB));
    rig.crash();
    rig.close();

    try (OpenedDatabase opened = OpenedDatabase.open(rig.directory(), StoreRig.SETTINGS);
        RocksIterator rows = opened.database().rocks().newIterator(opened.database().pieces())) {
      rows.seekToFirst();
      assertFalse(rows.isValid());
    }
  }

  /** Memory for payload ran out in between: those rows are all there is of their bytes. */
  @Test
  void rowsBetweenWhatWentAlongAndTheLargeUnitOutlastAStart() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create(), script.append(70_000));
    List<Change> crowd = new ArrayList<>();
    for (int chunk = 2; chunk < 300; chunk++) {
      ChunkScript other = new ChunkScript(chunk);
      crowd.addAll(List.of(other.create(), other.append(1)));
    }
    rig.commit(crowd.toArray(Change[]::new));
    rig.commit(script.append(50_000));

    rig.commit(script.append(MIB));

    assertEquals(ChunkFiles.wholeBlocks(70_000 + MIB), rig.bulkBytes());
    rig.assertReadsAnywhere(script);
    rig.crash();
    rig.assertReadsAnywhere(script);
  }

  private static Change committedUpTo(long lsn, Change.Append append) {
    return new Change.Append(append.chunk(), append.before(), append.batch(), append.after(), lsn);
  }

  private static Change uncommitted(Change.Append append) {
    return committedUpTo(1, append);
  }

  @Test
  void aLargeUnitThatWouldTakeTooMuchAlongStaysInTheJournal() throws Exception {
    rig.close();
    rig = new StoreToCrash(temporary.resolve("roomy"), new StoreSettings(256 * MIB, 4 * MIB, 0));
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create());
    while (script.position().length() <= BulkPayload.PREPENDED_BYTES_MAX) {
      rig.commit(script.append(200_000));
    }

    rig.commit(script.append(MIB));

    assertEquals(0, rig.bulkBytes());
    rig.assertReadsAnywhere(script);
    rig.crash();
    rig.assertReadsAnywhere(script);
  }

  @Test
  void aCutWithinAChunksFile() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create(), script.append(MIB), script.append(MIB), script.append(MIB));
    rig.commit(script.append(2 * MIB), script.append(2 * MIB));
    rig.commit(script.sealAt(3));
    assertEquals(2 * MIB, rig.bulkBytes(), "its space comes back");
    script.assertHeldBy(rig.store());
    rig.crash();
    script.assertHeldBy(rig.store());
  }

  /**
   * The process ends when the bytes are in the chunk's file and the unit's batch is not durable.
   */
  private ChunkScript withLeftovers() throws Exception {
    ChunkScript script = new ChunkScript(1);
    rig.commit(script.create(), script.append(2 * MIB));
    rig.commit(script.append(9));
    rig.commit(script.append(3 * MIB));
    assertEquals(ChunkFiles.wholeBlocks(5 * MIB + 9), rig.bulkBytes());
    rig.crash(image -> JournalImage.of(image).dropLast());
    assertEquals(2 * MIB, rig.bulkBytes(), "what no unit refers to is given back");
    ChunkScript known = new ChunkScript(1);
    known.create();
    known.append(2 * MIB);
    known.append(9);
    return known;
  }

  @Test
  void whatAnUnfinishedUnitLeftIsNeverSeen() throws Exception {
    ChunkScript script = withLeftovers();
    script.assertHeldBy(rig.store());
    rig.commit(script.append(100));
    rig.commit(script.append(MIB));
    rig.assertReadsAnywhere(script);
    rig.commit(script.append(4 * MIB));
    rig.assertReadsAnywhere(script);
    rig.crash();
    rig.assertReadsAnywhere(script);
  }

  @Test
  void whatAnUnfinishedUnitLeftIsNeverSeenInALargeOne() throws Exception {
    ChunkScript script = withLeftovers();
    rig.commit(script.append(2 * MIB), script.append(50));
    rig.assertReadsAnywhere(script);
    rig.commit(script.append(4 * MIB));
    rig.assertReadsAnywhere(script);
  }

  @Test
  void aDroppedChunkComesBackAsAnother() throws Exception {
    ChunkScript dropped = withLeftovers();
    rig.commit(new Change.Drop(dropped.chunk()));
    assertTrue(rig.store().usage().usedBytes() < MIB, "its files are still there");
    ChunkScript again = new ChunkScript(1);
    rig.commit(again.create(), again.append(70));
    rig.commit(again.append(3 * MIB));
    rig.assertReadsAnywhere(again);
    ChunkScript thrice = new ChunkScript(1);
    rig.commit(new Change.Drop(again.chunk()), thrice.create(), thrice.append(2 * MIB, 4));
    rig.assertReadsAnywhere(thrice);
    rig.commit(thrice.append(2 * MIB));
    rig.crash();
    rig.assertReadsAnywhere(thrice);
  }
}
