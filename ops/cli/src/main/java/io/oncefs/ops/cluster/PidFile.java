package io.oncefs.ops.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Remembers a process across runs of the command line: its id and when it started, because an id
 * alone may be another process by now.
 *
 * <p>On Linux the start is {@code TICKS@BOOT}, as the kernel counts: a time of the day would be
 * another one after each step of the clock. Elsewhere, and in older files, it is milliseconds.
 */
public final class PidFile {
  private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\S+)\\s*");
  private static final Pattern MILLIS = Pattern.compile("\\d{1,18}");
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  private static final Path PROCESSES = Path.of("/proc");
  private static final Path BOOT = PROCESSES.resolve("sys/kernel/random/boot_id");

  /** Where {@code /proc/PID/stat} has the start, counted from the state on; see proc(5). */
  private static final int START = 19;

  /** How a server is told on the command line where its data is. */
  private static final Pattern DATA = Pattern.compile("-Doncefs\\.[a-z]+\\.dir=(.+)");

  /** A gateway has no data, so its log tells which deployment it belongs to. */
  private static final Pattern GATEWAY_HOME =
      Pattern.compile("-Doncefs\\.log\\.file=(.+)/log/gateway-\\d+\\.log");

  private final Path file;
  private final Path data;

  /**
   * Nothing is read yet.
   *
   * @param data the directory of the server that it is about
   */
  public PidFile(Path file, Path data) {
    this.file = file;
    this.data = data;
  }

  /** Notes the process; replaces what was noted before. */
  public void write(ProcessHandle process) throws IOException {
    String line = process.pid() + " " + ticks(process).orElseGet(() -> millis(process)) + "\n";
    DurableFiles.write(file, line.getBytes(US_ASCII));
  }

  /** The process that was noted, if it still runs, is the same one, and works on these data. */
  public Optional<ProcessHandle> running() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Matcher noted = LINE.matcher(Files.readString(file, ISO_8859_1));
    if (!noted.matches()) {
      // A crash may have left it so. Whoever still runs keeps its ports and its directory.
      return Optional.empty();
    }
    return ProcessHandle.of(Long.parseLong(noted.group(1)))
        .filter(ProcessHandle::isAlive)
        .filter(process -> !isZombie(process))
        .filter(process -> hasStarted(process, noted.group(2)))
        .filter(process -> !worksElsewhere(process));
  }

  /**
   * Whether its data are others: then these are a copy of them, and so is the file. Data that were
   * moved, or lost, are no longer where it was told.
   */
  private boolean worksElsewhere(ProcessHandle process) {
    return namesOther(process, DATA, data)
        || namesOther(process, GATEWAY_HOME, data.resolveSibling(""));
  }

  private static boolean namesOther(ProcessHandle process, Pattern argument, Path own) {
    return Arrays.stream(process.info().arguments().orElse(new String[0]))
        .map(argument::matcher)
        .filter(Matcher::matches)
        .map(told -> Path.of(told.group(1)))
        .anyMatch(each -> Files.exists(each) && !isSame(each, own));
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException gone) {
      return false;
    }
  }

  private static boolean hasStarted(ProcessHandle process, String noted) {
    if (!MILLIS.matcher(noted).matches()) {
      return ticks(process).filter(noted::equals).isPresent();
    }
    Instant started = Instant.ofEpochMilli(Long.parseLong(noted));
    return process
        .info()
        .startInstant()
        .map(at -> Duration.between(at, started).abs().compareTo(TOLERANCE) <= 0)
        .orElse(false);
  }

  private static String millis(ProcessHandle process) {
    return String.valueOf(process.info().startInstant().map(Instant::toEpochMilli).orElse(0L));
  }

  private static Optional<String> ticks(ProcessHandle process) {
    String[] fields = stat(process).split(" ", -1);
    try {
      return fields.length <= START
          ? Optional.empty()
          : Optional.of(fields[START] + "@" + Files.readString(BOOT, US_ASCII).strip());
    } catch (IOException another) {
      return Optional.empty();
    }
  }

  /**
   * Whether it has ended and its parent has not asked what became of it: Linux keeps its id until
   * then, which is for ever in a container whose first process never asks.
   */
  private static boolean isZombie(ProcessHandle process) {
    return stat(process).startsWith("Z");
  }

  /** What Linux says of it, from its state on; empty on another system, and if it has just gone. */
  private static String stat(ProcessHandle process) {
    try {
      Path stat = PROCESSES.resolve(String.valueOf(process.pid())).resolve("stat");
      String line = Files.readString(stat, ISO_8859_1);
      // The name before it may hold anything.
      return line.substring(line.lastIndexOf(')') + 1).strip();
    } catch (IOException noSuchFile) {
      return "";
    }
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
