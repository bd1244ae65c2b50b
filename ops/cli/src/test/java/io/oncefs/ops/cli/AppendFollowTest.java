package io.oncefs.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.Appender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code append --follow} across restarts. */
class AppendFollowTest {
  @RegisterExtension private static final SharedCluster cluster = new SharedCluster(2);

  @TempDir private Path directory;
  private int writes;

  private void write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000L * ++writes));
  }

  private String ship(String path) throws IOException {
    cluster.exits(0, "append", path, "--once", "--follow", directory + "/app.log");
    return cluster.read(path);
  }

  @Test
  void eachRunShipsOnlyTheNewCompleteLines() throws IOException {
    write("app.log", "one\r\ntw");
    assertEquals("one\r\n", ship("/grows"));
    cluster.write("/grows", "another writer\n");
    assertEquals("one\r\nanother writer\n", ship("/grows"));

    write("app.log", "o\nthree\n");

    assertEquals("one\r\nanother writer\ntwo\nthree\n", ship("/grows"));
  }

  @Test
  void rotationsBetweenRunsLoseNothing() throws IOException {
    write("app.log.3", "from before the first run\n");
    write("app.log", "1\n");
    ship("/rotated");
    Files.move(directory.resolve("app.log"), directory.resolve("app.log.2"));
    write("app.log.2", "2\n");
    write("app.log.1", "3\n");
    write("app-errors.log", "another log\n");
    write("app.log", "4\n");

    assertEquals("1\n2\n3\n4\n", ship("/rotated"));
    assertEquals("1\n2\n3\n4\n", ship("/rotated"));
  }

  @Test
  void aLogThatIsRotatedBeforeItsFirstLineIsShippedLosesNothing() throws IOException {
    write("app.log.2", "from before the first run\n");
    write("app.log", "");
    assertEquals("", ship("/empty"));

    Files.writeString(directory.resolve("app.log.1"), "1\n");
    write("app.log", "2\n");

    assertEquals("1\n2\n", ship("/empty"));
  }

  @Test
  void aReplacedLogIsRecognizedThoughItsLastLineIsTheSame() throws IOException {
    write("app.log", "old\n");
    ship("/replaced");
    write("app.log", "\n");
    ship("/replaced");

    Files.writeString(directory.resolve("app.log"), "new\n\nmore\n");

    CommandResult lossy =
        cluster.exits(1, "append", "/replaced", "--once", "--follow", directory + "/app.log");
    assertTrue(lossy.err().contains("lines may be missing"), lossy.err());
    assertEquals("old\n\nnew\n\nmore\n", cluster.read("/replaced"));
    assertEquals("old\n\nnew\n\nmore\n", ship("/replaced"));
  }

  @Test
  void aHoleIsNotShipped() throws IOException {
    write("app.log", "one\n");
    ship("/hole");
    Files.move(directory.resolve("app.log"), directory.resolve("app.log.1"));
    write("app.log", "\0\0\0\0two\n");
    assertEquals("one\ntwo\n", ship("/hole"));
    write("app.log", "three\n");

    assertEquals("one\ntwo\nthree\n", ship("/hole"));
  }

  @Test
  void copiesInANamedDirectoryAreReadWhileThereIsNoLog() throws IOException {
    write("app.log", "header\n");
    ship("/moved");
    Path kept = Files.createDirectory(directory.resolve("kept"));
    Files.move(directory.resolve("app.log"), kept.resolve("app.log.2"));
    write("kept/app.log.1", "header\nrow\n");

    cluster.exits(
        0,
        "append",
        "/moved",
        "--once",
        "--follow",
        directory + "/app.log",
        "--rotated-dir",
        kept.toString(),
        "--copies",
        "distinct");

    assertEquals("header\nheader\nrow\n", cluster.read("/moved"));
  }

  @Test
  void aPositionWithoutAWatermarkIsResumed() throws IOException {
    // What version 0.1.0 stores: the time of the first run, and positions in generations 1 and 2.
    try (Appender old = cluster.fs().appender("/upgraded").writer("w").open()) {
      old.append(1_700_000_000_000L, new byte[0]);
      old.append(1L << 42 | 4, "one\n".getBytes(UTF_8));
      old.append(2L << 42 | 4, "two\n".getBytes(UTF_8));
    }
    write("app.log.3", "one\n");
    write("app.log.2", "two\nthree\n");
    write("app.log.1", "four\n");
    write("app.log", "five\n");

    cluster.exits(
        0, "append", "/upgraded", "--once", "--writer", "w", "--follow", directory + "/app.log");

    assertEquals("one\ntwo\nthree\nfour\nfive\n", cluster.read("/upgraded"));
  }

  @Test
  void linesThatWereTrimmedOrCutOffAreNotShippedAgain() throws IOException {
    write("app.log", "one\n");
    ship("/edited");
    cluster.fs().trim("/edited", 4);
    write("app.log", "two\n");
    assertEquals("two\n", ship("/edited"));

    cluster.fs().truncate("/edited", 4);
    write("app.log", "three\n");

    assertEquals("three\n", ship("/edited"));
  }

  @Test
  void aRotationIsNoticedAfterTheShippedLinesWereTrimmed() throws IOException {
    write("app.log", "old1\n");
    ship("/expired");
    cluster.fs().trim("/expired", 5);
    write("app.log", "old2\n");
    Files.move(directory.resolve("app.log"), directory.resolve("app.log.1"));
    write("app.log", "a new line\n");

    assertEquals("old2\na new line\n", ship("/expired"));
  }

  @Test
  void theLogOfAnotherProcessIsNotTakenForARotatedCopy() throws IOException {
    write("app.log", "1\n");
    ship("/alone");
    Files.move(directory.resolve("app.log"), directory.resolve("app.log.1"));
    write("app-2.log", "another process\n");
    write("app.log", "2\n");

    assertEquals("1\n2\n", ship("/alone"));
  }

  @Test
  void badInputCreatesNothing() throws IOException {
    write("app.log", "line\n");
    String log = directory + "/app.log";

    cluster.exits(3, "append", "/bad", "--follow", log + ".absent");
    cluster.exits(2, "append", "/bad", "--follow", directory.toString());
    cluster.exits(2, "append", "/bad", "--follow", log, "--writer", "w", "--sequence", "1");
    cluster.exits(2, "append", "/bad", log, "--once");
    cluster.exits(2, "append", "/bad", log, "--copies", "distinct");
    cluster.exits(2, "append", "/bad", "--follow", log, "--rotated-dir", log);

    assertFalse(cluster.fs().exists("/bad"));
  }
}
