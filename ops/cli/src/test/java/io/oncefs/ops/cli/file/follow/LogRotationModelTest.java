package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.file.follow.RotatedLog.Compress;
import io.oncefs.ops.cli.file.follow.RotatedLog.Mode;
import io.oncefs.ops.cli.file.follow.RotatedLog.Setup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random schedules of writes, rotations, pauses, kills and outages, and compares what is
 * shipped with what was written. The reader also runs between the steps of a rotation.
 */
@Tag("long")
class LogRotationModelTest {
  private static final int SEEDS = Integer.getInteger("oncefs.test.seeds", 60);
  private static final int STEPS = 40;

  @TempDir private Path directory;

  private enum Lines {
    NUMBERED,
    IDENTICAL,
    TWO_KINDS
  }

  private enum Trouble {
    NONE,
    DELETED_COPIES,
    REPOINTED_LINKS
  }

  @Test
  void everyLineIsShippedOnceAndInOrder() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      Run run = new Run(seed, Trouble.NONE);
      run.play();
      assertEquals(run.written.toString(), run.shipped.toString(), run.toString());
      assertEquals(List.of(), run.gaps, run.toString());
    }
  }

  @Test
  void linesOfDeletedCopiesAreReportedAndTheOthersShipped() throws IOException {
    int lossy = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Run run = new Run(seed, Trouble.DELETED_COPIES);
      run.play();
      List<String> shipped = run.shipped.toString().lines().toList();
      List<String> written = run.written.toString().lines().toList();
      assertEquals(written.stream().filter(shipped::contains).toList(), shipped, run.toString());
      assertTrue(shipped.containsAll(run.linesOnDisk()), run.toString());
      if (!shipped.equals(written)) {
        lossy++;
        assertFalse(run.gaps.isEmpty(), run.toString());
      }
    }
    assertTrue(lossy > 0, "no schedule lost a copy");
  }

  /** A reader that was away may not know where a link has led, but must then say so. */
  @Test
  void aLinkThatIsPointedElsewhereLosesNoLineSilently() throws IOException {
    int undisturbed = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Run run = new Run(seed, Trouble.REPOINTED_LINKS);
      run.play();
      List<String> shipped = run.shipped.toString().lines().toList();
      List<String> written = run.written.toString().lines().toList();
      assertEquals(written.stream().filter(shipped::contains).toList(), shipped, run.toString());
      assertTrue(shipped.equals(written) || !run.gaps.isEmpty(), run.toString());
      if (run.watchesLinks) {
        undisturbed++;
        assertEquals(written, shipped, run.toString());
        assertEquals(List.of(), run.gaps, run.toString());
      }
    }
    assertTrue(undisturbed > 0);
  }

  /** One schedule. The cluster is a string and two sequence numbers. */
  private final class Run implements RotatedLog.Pauses {
    final StringBuilder written = new StringBuilder();
    final StringBuilder shipped = new StringBuilder();
    final List<String> gaps = new ArrayList<>();

    /** Whether the reader is never restarted, and sees every change of the link at once. */
    final boolean watchesLinks;

    private final List<String> trace = new ArrayList<>();
    private final Random random;
    private final boolean deletesCopies;
    private final Lines lines;
    private final List<Mode> modes;
    private final CopyMode copyMode;
    private final Trouble trouble;
    private final Setup setup;
    private final Path root;
    private final LogLink link;
    private RotatedLog files;
    private int targets;
    private final int recordBytes;

    private LogReader reader;
    private LogPosition position = new LogPosition(0, 0);
    private Watermark watermark = new Watermark(1, 0);
    private int generationStart;
    private boolean outage;
    private int lineCount;
    private String restOfLine = "";

    Run(int seed, Trouble trouble) throws IOException {
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.trouble = trouble;
      this.deletesCopies = trouble == Trouble.DELETED_COPIES;
      this.watchesLinks = trouble == Trouble.REPOINTED_LINKS && random.nextBoolean();
      this.lines =
          trouble != Trouble.NONE || random.nextBoolean() ? Lines.NUMBERED : pick(Lines.values());
      Mode mode = pick(Mode.values());
      if (lines == Lines.NUMBERED) {
        modes = random.nextBoolean() ? List.of(mode) : List.of(Mode.values());
        copyMode = CopyMode.AUTO;
      } else {
        modes = List.of(mode);
        copyMode = mode == Mode.COPY ? CopyMode.CUMULATIVE : CopyMode.DISTINCT;
      }
      this.setup =
          new Setup(
              pick(Compress.values()),
              random.nextBoolean(),
              random.nextBoolean(),
              deletesCopies ? 1 + random.nextInt(3) : STEPS,
              random.nextBoolean());
      this.root = Files.createTempDirectory(directory, "run");
      this.files = new RotatedLog(Files.createDirectory(root.resolve("first")), setup);
      LogLink.Kind[] kinds = LogLink.Kind.values();
      LogLink.Kind kind =
          kinds[random.nextInt(trouble == Trouble.REPOINTED_LINKS ? 1 : 0, kinds.length)];
      this.link = new LogLink(kind, root.resolve("links/web.log"), files.log, files.millis);
      this.recordBytes = trouble != Trouble.NONE || random.nextBoolean() ? 64 : 4;
      trace.add("seed " + seed + ": " + List.of(lines, modes, setup, recordBytes, kind));
    }

    private <T> T pick(T[] values) {
      return values[random.nextInt(values.length)];
    }

    void play() throws IOException {
      restart();
      writeLines();
      drain();
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(8)) {
          case 0, 1 -> {
            Mode mode = modes.get(random.nextInt(modes.size()));
            trace.add(mode.toString());
            files.rotate(mode, this);
            trace.add("rotated");
          }
          case 2 -> outage = !outage;
          case 4 -> {
            if (trouble == Trouble.REPOINTED_LINKS) {
              pointElsewhere();
            } else {
              mayWrite();
            }
          }
          case 3 -> files.millis += 2 * LogReader.SETTLE_MILLIS;
          default -> mayWrite();
        }
      }
      writeLines();
      files.millis += 2 * LogReader.SETTLE_MILLIS;
      drain();
      reader.close();
      files.close();
    }

    /**
     * The program continues in a new directory, at least two seconds after the last such change.
     */
    private void pointElsewhere() throws IOException {
      trace.add("point elsewhere");
      files.millis += 2_000;
      watchLinks();
      files.close();
      files =
          new RotatedLog(
              Files.createDirectory(root.resolve("next" + targets++)),
              "app.log",
              setup,
              files.millis);
      link.pointAt(files.log, ++files.millis);
      watchLinks();
    }

    private void watchLinks() throws IOException {
      if (watchesLinks || !outage) {
        reader.watchLinks();
      }
    }

    @Override
    public void mayWrite() throws IOException {
      int choice = random.nextInt(5);
      if (choice == 0 && restOfLine.isEmpty() && trouble == Trouble.NONE) {
        String line = nextLine();
        int cut = 1 + random.nextInt(line.length() - 1);
        write(line.substring(0, cut));
        restOfLine = line.substring(cut);
      } else if (choice < 3) {
        writeLines();
      }
      mayNotWrite();
    }

    @Override
    public void mayNotWrite() throws IOException {
      for (int polls = outage ? 0 : random.nextInt(4); polls > 0; polls--) {
        poll(random.nextInt(8) == 0 && !watchesLinks);
        if (random.nextInt(6) == 0 && !watchesLinks) {
          restart();
        }
      }
    }

    @Override
    public void beforeTruncation() throws IOException {
      if (random.nextInt(3) > 0 || files.content().isEmpty() || trouble != Trouble.NONE) {
        mayNotWrite();
        return;
      }
      int kept = written.length();
      String rest = restOfLine;
      writeLines();
      mayNotWrite();
      // Bytes that the reader has not seen by now are lost, and are in no copy.
      written.setLength(Math.max(kept, shipped.length()));
      restOfLine = written.length() == kept ? rest : "";
      trace.add("truncated");
    }

    private String nextLine() {
      return switch (lines) {
        // Half a copy of a new target must not equal the beginning of the former one.
        case NUMBERED ->
            "<" + ++lineCount + (trouble == Trouble.REPOINTED_LINKS ? ">.....\n" : ">\n");
        case IDENTICAL -> "ping\n";
        case TWO_KINDS -> random.nextBoolean() ? "up\n" : "no\n";
      };
    }

    private void writeLines() throws IOException {
      StringBuilder text = new StringBuilder(restOfLine);
      restOfLine = "";
      for (int count = 1 + random.nextInt(3); count > 0; count--) {
        text.append(nextLine());
      }
      write(text.toString());
    }

    private void write(String text) throws IOException {
      trace.add("write " + text.replace('\n', '/'));
      files.write(text);
      written.append(text);
    }

    private void restart() throws IOException {
      trace.add("restart");
      if (reader != null) {
        reader.close();
      }
      reader =
          new LogReader(
              new LogDirectory(link.path, List.of()),
              position.generation(),
              Fingerprint.ofTail(
                  position.offset(), shipped.substring(generationStart).getBytes(UTF_8)),
              watermark,
              new LogReader.Options(copyMode, random.nextInt(2), () -> files.millis, gaps::add));
    }

    /** Polls and stores the result as the shipper does. Returns whether there was anything. */
    private boolean poll(boolean killedBeforeAppend) throws IOException {
      String bytes = new String(reader.poll(recordBytes), UTF_8);
      trace.add("poll " + bytes.replace('\n', '/'));
      assertTrue(reader.watermark().sequence() >= watermark.sequence(), this::toString);
      watermark = reader.watermark();
      if (killedBeforeAppend) {
        restart();
      } else if (!bytes.isEmpty()) {
        assertTrue(reader.position().sequence() > position.sequence(), this::toString);
        if (reader.position().generation() != position.generation()) {
          generationStart = shipped.length();
        }
        position = reader.position();
        shipped.append(bytes);
        assertTrue(
            trouble != Trouble.NONE
                ? shipped.indexOf(bytes) == shipped.length() - bytes.length()
                : written.indexOf(shipped.toString()) == 0,
            this::toString);
      }
      return !bytes.isEmpty();
    }

    private void drain() throws IOException {
      for (int idle = 0; idle < 8; idle++) {
        idle = poll(false) ? 0 : idle;
      }
    }

    List<String> linesOnDisk() throws IOException {
      List<String> found = new ArrayList<>();
      try (Stream<Path> all = Files.walk(files.log.getParent())) {
        for (Path each : all.filter(Files::isRegularFile).toList()) {
          try (InputStream raw = Files.newInputStream(each);
              InputStream in = each.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
            found.addAll(new String(in.readAllBytes(), UTF_8).replace("\0", "").lines().toList());
          }
        }
      }
      return found;
    }

    @Override
    public String toString() {
      List<String> last = trace.subList(Math.max(1, trace.size() - 60), trace.size());
      return trace.get(0) + "\n" + gaps + "\n" + String.join("\n", last).replace("\0", "0");
    }
  }
}
