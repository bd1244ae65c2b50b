package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a log while it is being followed. */
class LogReaderTest {
  @TempDir private Path directory;
  private Path log;
  private Path rotated;
  private LogReader reader;
  private long sequence;

  @BeforeEach
  void start() throws IOException {
    log = directory.resolve("app.log");
    rotated = directory.resolve("app-2027-01-31.log");
    reader = new LogReader(log, LogPosition.ofSequence(0), new byte[0], 1, remark -> {});
    write(log, "one\n");
    assertEquals("one\n", drain());
  }

  @AfterEach
  void close() throws IOException {
    reader.close();
  }

  private static void write(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private String poll() throws IOException {
    byte[] bytes = reader.poll(16);
    if (bytes.length > 0) {
      assertTrue(reader.position().sequence() > sequence, "sequences must rise");
      sequence = reader.position().sequence();
    }
    return new String(bytes, UTF_8);
  }

  private String drain() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < 10; i++) {
      all.append(poll());
    }
    return all.toString();
  }

  @Test
  void aRenamedFileIsReadUntilItsWriterHasMovedOn() throws IOException {
    Files.move(log, rotated);
    assertEquals("", drain());
    write(log, "");
    assertEquals("", drain());
    write(rotated, "two\n");
    assertEquals("two\n", drain());

    write(log, "four\n");
    assertEquals("", poll());
    write(rotated, "three, cut ");

    assertEquals("three, cut four\n", drain());
  }

  @Test
  void aDeletedFileIsReadToItsEnd() throws IOException {
    write(log, "two\n");
    Files.delete(log);
    write(log, "three\n");

    assertEquals("two\nthree\n", drain());
  }

  @Test
  void aLaterCopyIsReadAfterTheOpenFileWasCompressed() throws IOException {
    long now = Files.getLastModifiedTime(log).toMillis();
    Path older = directory.resolve("app.log.3");
    write(older, "zero\n");
    Files.setLastModifiedTime(older, FileTime.fromMillis(now - 5_000));
    Files.move(log, directory.resolve("app.log.2.gz"));
    write(rotated, "two\n");
    Files.setLastModifiedTime(rotated, FileTime.fromMillis(now + 5_000));
    write(log, "three\n");

    assertEquals("two\nthree\n", drain());
  }

  @Test
  void truncationIsNoticedAlsoIfTheFileHasGrownAgain() throws IOException {
    Files.writeString(log, "a longer line\n");
    assertEquals("a longer line\n", drain());

    Files.writeString(log, "short\n");
    assertEquals("short\n", drain());
  }

  @Test
  void afterCopyAndTruncateTheRestComesFromTheCopy() throws IOException {
    write(log, "two\n");
    Files.copy(log, rotated);
    Files.writeString(log, "three\n");

    assertEquals("two\nthree\n", drain());
  }

  @Test
  void aLineLongerThanARecordIsSplit() throws IOException {
    write(log, "x".repeat(40) + "\nrest");

    assertEquals("x".repeat(40) + "\n", drain());
  }
}
