package io.oncefs.ops.cli.file.follow;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.RowPrinter;
import io.oncefs.ops.cli.file.follow.LogDirectory.Copy;
import io.oncefs.runtime.real.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ships all logs of a {@link LogGlob} into one file, with a {@link LogShipper} for each.
 *
 * <p>A first run leaves out the rotated copies that exist already. A log that appears later is
 * shipped with all its copies, because it may have been rotated before it was found.
 *
 * <p>The logs take turns, one record at a time. At most one has an incomplete line, which is then
 * at the end of the file. That log goes first, and its line is ended if it has nothing to add.
 */
public final class LogFollower implements Closeable {
  private static final int LOGS_MAX = 10_000;
  private static final int ROUNDS_PER_SEARCH = 5;

  /** A log that so many searches in a row have not found is closed, which frees its disk space. */
  private static final int MISSED_SEARCHES_MAX = 60;

  /** About this many unchanged logs are polled in a round, because each poll lists a directory. */
  private static final int IDLE_POLLS_PER_ROUND = 16;

  private final Shipment shipment;
  private final LogGlob glob;
  private final WriterNames writers;
  private final RowPrinter rows;
  private final TargetMode mode;
  private final Map<Path, LogShipper> shippers = new LinkedHashMap<>();
  private final Map<Path, Integer> missedSearches = new HashMap<>();

  /** Whether the file has a writer for a log that was not open when that was asked. */
  private final Map<Path, Boolean> followedEarlier = new HashMap<>();

  private final Set<Path> reportedAmbiguous = new HashSet<>();
  private final Set<Path> reportedUnreadable = new HashSet<>();

  /** The logs that could not be read, and are skipped until the next search. */
  private final Set<LogShipper> unreadable = new HashSet<>();

  private @Nullable LogShipper incomplete;
  private long round;
  private long gaps;

  /**
   * Prepares to follow the logs.
   *
   * @param rows receives each acknowledgement
   */
  public LogFollower(Shipment shipment, LogGlob glob, RowPrinter rows) {
    this.shipment = shipment;
    this.glob = glob;
    this.writers = new WriterNames(glob, shipment.writer());
    this.rows = rows;
    this.mode = new TargetMode(shipment);
  }

  /**
   * Ships the logs, forever unless the shipment is to run once.
   *
   * @throws CommandFailure at the end of the logs, if lines may be missing
   */
  public void run() throws IOException, InterruptedException, CommandFailure {
    start();
    // The file holds the shipper's positions, so it must stay in use even while there is no log.
    try (Appender _ = shipment.fs().appender(shipment.path()).open()) {
      while (true) {
        if (!shipRound()) {
          if (shipment.once() && shippers.values().stream().noneMatch(this::isWaiting)) {
            break;
          }
          Threads.pause(Shipment.POLL);
        }
      }
    }
    if (gaps > 0) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "lines of "
              + glob.typed()
              + " may be missing from "
              + shipment.path()
              + "; the rest was shipped",
          "keep more rotated copies, or name their directory with --rotated-dir");
    }
  }

  /** Opens the logs that exist, and records that any other one is late. */
  void start() throws IOException, InterruptedException, CommandFailure {
    try (RetryingAppender start = new RetryingAppender(shipment, writers.start())) {
      boolean firstRun = start.current().lastSequence() == 0;
      search(copy -> firstRun && (copy.linked() || !glob.matchesName(copy.file().path())));
      if (firstRun) {
        start.append(1, new byte[0]);
      }
    }
    if (!glob.matchesAnything()) {
      shipment.progress().accept("waiting for " + glob.typed() + " to appear");
    }
  }

  /** Gives each log a turn, and returns whether any had lines. */
  boolean shipRound() throws IOException, InterruptedException, CommandFailure {
    if (++round % ROUNDS_PER_SEARCH == 0 && !shipment.once()) {
      try {
        search(copy -> false);
      } catch (OnceFsException failed) {
        shipment.awaitRetry(failed);
      }
    }
    List<LogShipper> order = new ArrayList<>(shippers.values());
    order.sort(Comparator.comparing(each -> !each.equals(incomplete)));
    int stride = shipment.once() ? 1 : 1 + order.size() / IDLE_POLLS_PER_ROUND;
    boolean shipped = false;
    for (int i = 0; i < order.size(); i++) {
      LogShipper each = order.get(i);
      if (unreadable.contains(each)) {
        continue;
      }
      try {
        if ((round + i) % stride == 0 || each.equals(incomplete) || !each.isIdle()) {
          shipped |= takeTurn(each);
        }
      } catch (AccessDeniedException denied) {
        reportUnreadable(each.log(), denied);
        unreadable.add(each);
      }
      if (each.equals(incomplete) && isWaiting(each)) {
        // The rest of its line may follow the rotation.
        break;
      }
    }
    return shipped;
  }

  private boolean isWaiting(LogShipper shipper) {
    return shipper.isWaiting() && !unreadable.contains(shipper);
  }

  private boolean takeTurn(LogShipper shipper) throws IOException, InterruptedException {
    boolean shipped = false;
    do {
      byte[] lines = shipper.poll();
      if (lines.length == 0) {
        break;
      }
      if (incomplete != null && !incomplete.equals(shipper)) {
        incomplete.endLine();
      }
      mode.admit(shipper.targetId(), shipper.umask());
      AppendResult result = shipper.ship(lines);
      incomplete = lines[lines.length - 1] == '\n' ? null : shipper;
      shipped = true;
      rows.row(result.sequence(), result.offset(), result.length(), result.duplicate());
      rows.requireWritten();
    } while (incomplete != null);
    return shipped;
  }

  /** Opens the new logs, and closes those that are gone. */
  private void search(Predicate<Copy> skippedCopies)
      throws IOException, InterruptedException, CommandFailure {
    unreadable.clear();
    LogGlob.Matches matches = glob.find(this::hasFollowed);
    if (matches.logs().size() > LOGS_MAX) {
      throw new CommandFailure(
          ExitCode.USAGE, glob.typed() + " matches more than " + LOGS_MAX + " logs");
    }
    Set<Path> logs = new LinkedHashSet<>();
    for (Path each : matches.logs()) {
      logs.add(writers.pin(each));
    }
    for (Path log : logs) {
      missedSearches.remove(log);
      if (!shippers.containsKey(log)) {
        open(log, skippedCopies);
      }
    }
    for (Path file : matches.ambiguous()) {
      if (!shippers.containsKey(file) && reportedAmbiguous.add(file)) {
        reportGap(
            file
                + " is not followed, because it may be a renamed log; if it is not, follow it by"
                + " its name");
      }
    }
    for (Path log : List.copyOf(shippers.keySet())) {
      if (!logs.contains(log)
          && missedSearches.merge(log, 1, Integer::sum) >= MISSED_SEARCHES_MAX) {
        closeIfIdle(log);
      }
    }
  }

  private void open(Path log, Predicate<Copy> skippedCopies)
      throws IOException, InterruptedException {
    LogShipper shipper;
    try {
      shipper =
          new LogShipper(
              shipment,
              writers.lines(log),
              glob.directoryOf(log, this::awaitHasFollowed),
              skippedCopies,
              this::reportGap);
    } catch (NoSuchFileException directoryRemoved) {
      return;
    } catch (AccessDeniedException denied) {
      reportUnreadable(log, denied);
      return;
    }
    shippers.put(log, shipper);
    if (glob.isPattern() && shipper.hasIncompleteLine()) {
      incomplete = shipper;
    }
  }

  private void closeIfIdle(Path log) throws IOException, InterruptedException {
    LogShipper shipper = Objects.requireNonNull(shippers.get(log));
    // A file that is no longer found, but still exists, may still be written.
    if (Files.notExists(log) && shipper.isIdle()) {
      if (shipper.equals(incomplete)) {
        shipper.endLine();
        incomplete = null;
      }
      shippers.remove(log);
      missedSearches.remove(log);
      followedEarlier.remove(log);
      shipper.close();
    }
  }

  private boolean hasFollowed(Path found) throws IOException {
    Path log = writers.pin(found);
    if (shippers.containsKey(log)) {
      return true;
    }
    Boolean followed = followedEarlier.get(log);
    if (followed == null) {
      try {
        followed = shipment.fs().writers(shipment.path()).find(writers.lines(log)).isPresent();
      } catch (NoSuchFileException directoryRemoved) {
        return false;
      }
      followedEarlier.put(log, followed);
    }
    return followed;
  }

  /** Waits out an outage, because a poll cannot be repeated as a search can. */
  private boolean awaitHasFollowed(Path log) throws IOException {
    while (true) {
      try {
        return hasFollowed(log);
      } catch (OnceFsException failed) {
        try {
          shipment.awaitRetry(failed);
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          throw failed;
        }
      }
    }
  }

  /** Reports a log of a pattern once. A plain path fails instead. */
  private void reportUnreadable(Path log, AccessDeniedException denied)
      throws AccessDeniedException {
    if (!glob.isPattern()) {
      throw denied;
    }
    if (reportedUnreadable.add(log)) {
      reportGap(log + " is skipped while permission to read " + denied.getFile() + " is denied");
    }
  }

  private void reportGap(String message) {
    gaps++;
    shipment.warnings().accept("warning: lines may be missing: " + message);
  }

  @Override
  public void close() throws IOException {
    LogShipper.closeAll(shippers.values());
  }
}
