package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading a log that changes while it is being followed. */
class LogReaderTest {
  @TempDir private Path directory;
  private Path log;
  private Path rotated;
  private LogReader reader;
  private long sequence;
  private final List<String> gaps = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    log = directory.resolve("app.log");
    rotated = directory.resolve("app-2027-01-31.log");
    reader =
        new LogReader(
            new LogDirectory(log, List.of()),
            0,
            Fingerprint.startingAt(0),
            new Watermark(1, 0),
            new LogReader.Options(CopyMode.AUTO, 1, () -> Long.MAX_VALUE, gaps::add));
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

  private Path compress(Path file, String name) throws IOException {
    Path compressed =
        Files.write(directory.resolve(name), RotatedLog.gzip(Files.readAllBytes(file)));
    Files.delete(file);
    return compressed;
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
    compress(log, "app.log.2.gz");
    write(directory.resolve("app.log.1"), "two\n");
    write(log, "three\n");

    assertEquals("two\nthree\n", drain());
  }

  @Test
  void truncationIsNoticedAlsoIfTheFileHasGrownAgain() throws IOException {
    Files.writeString(log, "a longer line\n");
    assertEquals("a longer line\n", drain());

    Files.writeString(log, "short\n");
    assertEquals("short\n", drain());
    assertEquals(2, gaps.size(), gaps.toString());
  }

  @Test
  void afterCopyAndTruncateTheRestComesFromTheCopy() throws IOException {
    write(log, "two\n");
    Files.copy(log, rotated);
    Files.writeString(log, "three\n");

    assertEquals("two\nthree\n", drain());
  }

  @Test
  void identicalLinesAfterCopyAndTruncateAreNew() throws IOException {
    write(log, "one\n");
    assertEquals("one\n", drain());
    Files.copy(log, rotated);
    Files.writeString(log, "one\n".repeat(3));

    assertEquals("one\n".repeat(3), drain());
  }

  @Test
  void theFileThatTheLogLinksToIsNotItsCopy() throws IOException {
    Files.move(log, rotated);
    Files.createSymbolicLink(log, rotated);
    write(rotated, "one\none\n");
    assertEquals("one\none\n", drain());

    Path next = directory.resolve("app-2027-02-01.log");
    write(rotated, "one\n");
    write(next, "one\n".repeat(5));
    Files.delete(log);
    Files.createSymbolicLink(log, next);

    assertEquals("one\n".repeat(6), drain());
    assertEquals(List.of(), gaps);
  }

  @Test
  void aDeletedCopyBetweenTwoOthersIsReported() throws IOException {
    Files.move(log, directory.resolve("app.log.3"));
    compress(Files.writeString(rotated, "three\n"), "app.log.1.gz");
    Files.setLastModifiedTime(directory.resolve("app.log.3"), FileTime.fromMillis(1_000));
    write(log, "four\n");

    assertEquals("three\nfour\n", drain());
    assertEquals(1, gaps.size(), gaps.toString());
  }

  @Test
  void theExpiryOfAQuietLogsCopiesIsNoGap() throws IOException {
    Path previous = null;
    for (int day = 1; day <= 3; day++) {
      Path copy = Files.move(log, directory.resolve("app.log-2027010" + day));
      Files.setLastModifiedTime(copy, FileTime.fromMillis(day * 1_000L));
      write(log, "");
      assertEquals("", drain());
      if (previous != null) {
        Files.delete(previous);
      }
      previous = copy;
    }
    write(log, "two\n");

    assertEquals("two\n", drain());
    assertEquals(List.of(), gaps);
  }

  @Test
  void rotatingAnEmptyLogWithOneCopyKeptIsNoGap() throws IOException {
    Path copy = directory.resolve("app.log.1");
    for (int day = 1; day <= 3; day++) {
      if (day == 1) {
        Files.setLastModifiedTime(log, FileTime.fromMillis(1_000));
      }
      Files.move(log, copy, StandardCopyOption.REPLACE_EXISTING);
      Files.setLastModifiedTime(Files.createFile(log), FileTime.fromMillis(day * 10_000L));
      assertEquals("", drain());
    }
    write(log, "two\n");
    assertEquals("two\n", drain());
    assertEquals(List.of(), gaps);
  }

  @Test
  void equalLinesAfterAnEmptyCopyAreNew() throws IOException {
    Files.setLastModifiedTime(
        Files.move(log, directory.resolve("app.log-20270101")), FileTime.fromMillis(1_000));
    Files.setLastModifiedTime(
        Files.createFile(directory.resolve("app.log-20270102")), FileTime.fromMillis(2_000));
    write(log, "");
    assertEquals("", drain());
    write(directory.resolve("app.log-20270103"), "one\n");
    assertEquals("one\n", drain());
  }

  @Test
  void theDatedFilesThatALinkHasSkippedAreShipped() throws IOException {
    Path real = Files.createDirectory(directory.resolve("real"));
    Files.createSymbolicLink(log, Files.move(log, real.resolve("job-2027-01-01.txt")));
    assertEquals("", drain());
    write(real.resolve("job-2027-01-02.txt"), "two\n");
    write(real.resolve("job-2027-01-03.txt"), "three\n");
    Files.delete(log);
    Files.createSymbolicLink(log, real.resolve("job-2027-01-03.txt"));
    assertEquals("two\nthree\n", drain());
    assertEquals(List.of(), gaps);
  }

  @Test
  void aLinkThatIsReplacedByAnEqualOneShipsNothingTwice() throws IOException {
    Files.createSymbolicLink(log, Files.move(log, rotated));
    assertEquals("", drain());
    Files.delete(log);
    assertEquals("", drain());
    Files.createSymbolicLink(log, rotated);
    write(log, "two\n");
    assertEquals("two\n", drain());
    assertEquals(List.of(), gaps);
  }

  @Test
  void separateLogsWithNumberedNamesAreReportedAndNotShippedAgain() throws IOException {
    Path second = Files.move(log, directory.resolve("app.log.2"));
    Path first = Files.writeString(directory.resolve("app.log.1"), "other\n");
    Files.setLastModifiedTime(second, FileTime.fromMillis(1_000));
    Files.setLastModifiedTime(first, FileTime.fromMillis(2_000));
    assertEquals("other\n", drain());
    write(second, "two\n");
    assertEquals("", drain());
    assertTrue(gaps.get(0).contains("may be separate logs"), gaps.toString());
  }

  @Test
  void aWriteToAnyEarlierCopyIsReported() throws IOException {
    Path oldest = Files.move(log, directory.resolve("app.log.2"));
    Files.setLastModifiedTime(oldest, FileTime.fromMillis(1_000));
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve("app.log.1"), "two\n"), FileTime.fromMillis(2_000));
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve("app.log.3"), "old\n"), FileTime.fromMillis(0));
    write(log, "three\n");
    assertEquals("two\nthree\n", drain());
    write(directory.resolve("app.log.3"), "late\n");
    assertEquals("", drain());
    assertEquals(1, gaps.size(), gaps.toString());
  }

  @Test
  void aDamagedCopyIsReported() throws IOException {
    Files.move(log, directory.resolve("app.log.2"));
    Files.setLastModifiedTime(directory.resolve("app.log.2"), FileTime.fromMillis(1_000));
    Files.writeString(directory.resolve("app.log.1.gz"), "not gzip");
    Files.setLastModifiedTime(directory.resolve("app.log.1.gz"), FileTime.fromMillis(2_000));
    write(log, "three\n");

    assertEquals("three\n", drain());
    assertEquals(1, gaps.size(), gaps.toString());
  }

  @Test
  void aWriteToAFileThatWasLeftIsReported() throws IOException {
    Files.setLastModifiedTime(Files.move(log, rotated), FileTime.fromMillis(1_000));
    write(log, "two\n");
    assertEquals("two\n", drain());

    write(rotated, "late\n");
    write(log, "three\n");

    assertEquals("three\n", drain());
    assertEquals(1, gaps.size(), gaps.toString());
  }

  @Test
  void aLineLongerThanARecordIsSplit() throws IOException {
    write(log, "x".repeat(40) + "\nrest");

    assertEquals("x".repeat(40) + "\n", drain());
  }
}
