package io.oncefs.ops.bench;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.history.Anomaly;
import io.oncefs.ops.history.Attempt;
import io.oncefs.ops.history.Attempt.Outcome;
import io.oncefs.ops.history.HistoryChecker;
import io.oncefs.ops.history.NumberedRecord;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sixteen appends of 1 KiB outstanding, and one server is struck in the middle: the longest time
 * without an acknowledgement after it, the longest that a change of the namespace took, and whether
 * every record is there once.
 */
public final class Failover {
  /** In the notes: the longest that a change of the namespace took. */
  public static final String METADATA_MILLIS = "metadataMillis";

  /**
   * In the notes: the longest time without an acknowledgement in the second half of the time before
   * the strike.
   */
  public static final String CALM_MILLIS = "calmMillis";

  private static final int OUTSTANDING = 16;
  private static final int SIZE = 1_024;
  private static final long SETTLE_SECONDS = 60;

  private final Clock clock;
  private final String path;
  private final Semaphore free = new Semaphore(OUTSTANDING);
  private final List<Attempt> history = new ArrayList<>();
  private final AtomicReference<@Nullable Exception> failed = new AtomicReference<>();
  private boolean struck;
  private long lastNanos;
  private long longestNanos;
  private long calmNanos;

  private Failover(Clock clock, String path) {
    this.clock = clock;
    this.path = path;
  }

  /**
   * What came of it.
   *
   * @param anomalies each record that is not there once, or not where it was said to be
   */
  public record Result(Figures figures, List<Anomaly> anomalies) {
    public Result {
      anomalies = List.copyOf(anomalies);
    }
  }

  /** Runs it and says what was measured. */
  public static Result run(
      OnceFs fs,
      String path,
      Duration before,
      Duration after,
      Processes processes,
      InjectedFault strike)
      throws IOException, InterruptedException {
    return new Failover(processes.clock(), path).run(fs, before, after, processes, strike);
  }

  private Result run(
      OnceFs fs, Duration before, Duration after, Processes processes, InjectedFault strike)
      throws IOException, InterruptedException {
    Sample begun = processes.sample();
    MetadataProbe metadata = new MetadataProbe(fs, clock, path + "-names").start();
    Duration longestChange;
    try (Appender appender = fs.appender(path).open()) {
      begin();
      long warm = load(appender, 1, before.dividedBy(2));
      forgetGaps();
      long sent = load(appender, warm, before.dividedBy(2));
      Thread striking = Threads.start("bench-strike", () -> strike(strike, metadata));
      load(appender, sent, after);
      striking.join();
      longestChange = metadata.end();
      Exception survived = failed.get();
      if (survived != null) {
        throw new IOException("the fault hit no server", survived);
      }
      if (!free.tryAcquire(OUTSTANDING, SETTLE_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("appends have no outcome " + SETTLE_SECONDS + " s after the end");
      }
    }
    Sample ended = processes.sample();
    List<Anomaly> anomalies;
    try (InputStream content = fs.open(path)) {
      anomalies = HistoryChecker.check(history, content);
    }
    Map<String, Object> notes = new LinkedHashMap<>();
    notes.put("attempts", history.size());
    notes.put("unknown", history.stream().filter(a -> a.outcome() == Outcome.UNKNOWN).count());
    notes.put("anomalies", anomalies.size());
    notes.put(CALM_MILLIS, TimeUnit.NANOSECONDS.toMillis(calmNanos));
    notes.put(METADATA_MILLIS, longestChange.toMillis());
    return new Result(
        Figures.ofPause("failover " + strike.what(), longestNanos / 1e6, begun, ended, notes),
        anomalies);
  }

  private synchronized void begin() {
    lastNanos = clock.nanos();
  }

  /** Those of the first appends are of a tail that is opened. */
  private synchronized void forgetGaps() {
    calmNanos = 0;
  }

  /** While appends go on. */
  private void strike(InjectedFault strike, MetadataProbe metadata) {
    try {
      ServerProcess found = strike.victim().find();
      synchronized (this) {
        struck = true;
      }
      metadata.count();
      strike.harm().to(found);
    } catch (IOException | TimedOut failure) {
      failed.set(failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private long load(Appender appender, long first, Duration time)
      throws IOException, InterruptedException {
    long number = first;
    long end = clock.nanos() + time.toNanos();
    while (clock.nanos() - end < 0) {
      if (free.tryAcquire(20, TimeUnit.MILLISECONDS)) {
        NumberedRecord record = new NumberedRecord(0, number++, SIZE);
        long asked = clock.nanos();
        CompletableFuture<Void> unused =
            appender
                .appendAsync(record.bytes())
                .handle((result, failure) -> note(record, asked, result));
      }
    }
    return number;
  }

  private synchronized @Nullable Void note(
      NumberedRecord record, long asked, @Nullable AppendResult result) {
    long now = clock.nanos();
    if (result == null) {
      history.add(new Attempt(path, record, asked, Long.MAX_VALUE, Outcome.UNKNOWN, -1));
    } else {
      history.add(new Attempt(path, record, asked, now, Outcome.ACKNOWLEDGED, result.offset()));
      if (struck) {
        longestNanos = Math.max(longestNanos, now - lastNanos);
      } else {
        calmNanos = Math.max(calmNanos, now - lastNanos);
      }
      lastNanos = now;
    }
    free.release();
    return null;
  }
}
