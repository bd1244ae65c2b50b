package io.oncefs.ops.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.log.codec.proto.TableRows;
import io.oncefs.master.ratis.storage.LogRange;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.submit.CommandBatch;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.RawRow;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies the log of each fixture from its first entry, and compares the rows with those that its
 * release wrote. A lagging follower, a new master and an archive all apply old entries in this way.
 */
@Tag("long")
@Tag("fixed")
class StoredReplayTest {
  /** The first release stored no time in the rows of chunks, which a replay adds. */
  private static final String WITHOUT_CHUNK_TIMES = "09ea0a7b.tar.gz";

  /** The number of those rows in all masters of its fixture. */
  private static final int CHUNKS_WITHOUT_TIMES = 16;

  @TempDir private Path work;

  static List<Path> fixtures() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../compat/fixtures"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void theLogGivesTheRowsThatItsReleaseWrote(Path fixture) throws Exception {
    Process tar =
        new ProcessBuilder("tar", "-xzf", fixture.toString(), "-C", work.toString()).start();
    assertEquals(0, tar.waitFor());
    List<Path> masters;
    try (Stream<Path> files = Files.walk(work.resolve("oncefs"), 2)) {
      masters = files.filter(each -> Files.exists(each.resolve("master.lock"))).toList();
    }

    assertFalse(masters.isEmpty());
    boolean withoutChunkTimes = fixture.endsWith(WITHOUT_CHUNK_TIMES);
    int excused = 0;
    for (Path each : masters) {
      excused += assertReplays(MasterStorage.openUnchecked(each), withoutChunkTimes);
    }
    assertEquals(withoutChunkTimes ? CHUNKS_WITHOUT_TIMES : 0, excused);
  }

  /** Returns the number of rows that differ only by the time of a chunk. */
  private int assertReplays(MasterStorage master, boolean withoutChunkTimes) throws IOException {
    List<LogEntryProto> log = new ArrayList<>();
    LogRange.read(master.raftGroup().resolve("current"), log::add);
    Path empty = Files.createTempDirectory(work, "replayed");
    try (TableStore stored = RocksTables.open(master.tables(), RocksMemory.small());
        TableStore replayed = RocksTables.open(empty, RocksMemory.small())) {
      long last = stored.applied().index();
      assertEquals(0, log.getFirst().getIndex());
      assertTrue(
          last > log.size() / 2, "the tables end at entry %d of %d".formatted(last, log.size()));

      MasterState state = new MasterState(replayed);
      for (LogEntryProto each : log) {
        if (each.getIndex() <= last) {
          apply(each, state, replayed);
        }
      }

      List<RawRow> rows = rowsOf(replayed);
      int excused = withoutChunkTimes ? removeChunkTimes(rows) : 0;
      Set<String> expected = describe(rowsOf(stored));
      Set<String> actual = describe(rows);
      assertEquals(
          Sets.difference(expected, actual),
          Sets.difference(actual, expected),
          master.directory().toString());
      return excused;
    }
  }

  private static void apply(LogEntryProto entry, MasterState state, TableStore tables) {
    AppliedPosition position = new AppliedPosition(entry.getTerm(), entry.getIndex());
    tables.apply(
        position,
        () -> {
          if (entry.hasStateMachineLogEntry()) {
            byte[] commands = entry.getStateMachineLogEntry().getLogData().toByteArray();
            CommandBatch.apply(state::apply, position, commands);
          }
        });
  }

  private static List<RawRow> rowsOf(TableStore tables) {
    try (ReadView view = tables.view()) {
      return new ArrayList<>(view.rawRows(null, Integer.MAX_VALUE));
    }
  }

  /** Returns the number of rows that it has changed. */
  private static int removeChunkTimes(List<RawRow> rows) throws IOException {
    int changed = 0;
    for (int i = 0; i < rows.size(); i++) {
      RawRow row = rows.get(i);
      if (new String(row.key(), ISO_8859_1).startsWith("chunks\0")) {
        TableRows.ChunkRow.Builder chunk = TableRows.ChunkRow.parseFrom(row.value()).toBuilder();
        changed += chunk.getClusterTimeMillis() == 0 ? 0 : 1;
        rows.set(i, new RawRow(row.key(), chunk.clearClusterTimeMillis().build().toByteArray()));
      }
    }
    return changed;
  }

  /** Returns each row as the printable part of its key, and its key and value in hexadecimal. */
  private static Set<String> describe(List<RawRow> rows) {
    Set<String> described = new TreeSet<>();
    for (RawRow each : rows) {
      described.add(
          "%n%s %s = %s"
              .formatted(
                  new String(each.key(), ISO_8859_1).replaceAll("[^!-~]+", "."),
                  HexFormat.of().formatHex(each.key()),
                  HexFormat.of().formatHex(each.value())));
    }
    return described;
  }
}
