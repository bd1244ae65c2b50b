package io.oncefs.ops.release;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data that earlier releases wrote opens whole. {@code ops/compat/write-fixture} wrote each
 * fixture, and says what it contains.
 */
@Tag("long")
class StoredDataIT {
  private static final int EVENTS = 2_100;

  @AutoClose private Installation installed;

  static List<Path> fixtures() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../compat/fixtures"))) {
      return files.sorted().toList();
    }
  }

  @BeforeEach
  void install() throws Exception {
    installed = new Installation();
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aKilledClusterStarts(Path fixture) throws Exception {
    unpack(fixture);

    installed.shell("bootstrap-quorum --existing; add-chunkserver --existing").ok();

    assertContents();
    assertEquals(lines(1, 10), installed.shell("oncefs cat /after-backup").ok());
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aMetadataBackupIsRestored(Path fixture) throws Exception {
    unpack(fixture);

    installed
        .shell(
            """
            rm -r oncefs/local/master-*
            oncefs metadata restore --yes --from backup/snapshot-* --dir oncefs/local/master-14640
            add-chunkserver --existing
            """)
        .ok();

    assertContents();
    assertEquals(3, installed.shell("oncefs stat /after-backup").exit());
  }

  private void unpack(Path fixture) throws Exception {
    Files.copy(fixture, installed.work().resolve("fixture.tar.gz"));
    installed.shell("tar -xzf fixture.tar.gz").ok();
  }

  private void assertContents() throws Exception {
    assertEquals(lines(1, 2_000), installed.shell("oncefs cat /data/numbers").ok());
    assertEquals(lines(1, 20_000), installed.shell("oncefs cat /data/large").ok());
    assertEquals(lines(1, EVENTS), installed.shell("oncefs cat /logs/events").ok());

    // One from the first chunk, which is sealed, and one that only the journals held.
    for (int event : List.of(7, EVENTS)) {
      JsonNode again = append(event);
      assertTrue(again.get("duplicate").asBoolean(), again.toString());
      assertEquals(lines(1, event - 1).length(), again.get("offset").asLong());
    }
    assertEquals(lines(1, EVENTS).length(), append(EVENTS + 1).get("offset").asLong());

    String all =
        installed.shell("oncefs undelete /deleted >&2; oncefs cat /deleted /logs/events").ok();
    assertEquals(lines(1, 100) + lines(1, EVENTS + 1), all);
    installed.shell("oncefs fsck /").ok();
  }

  private JsonNode append(int event) throws Exception {
    String line =
        "echo %0100d | oncefs append /logs/events -l --writer ingest --sequence %d -o json";
    return new ObjectMapper().readTree(installed.shell(line.formatted(event, event)).ok());
  }

  private static String lines(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj("%0100d\n"::formatted).collect(joining());
  }
}
