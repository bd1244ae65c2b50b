package io.oncefs.peers.worker;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Kills a replica under 16 outstanding appends, and measures the longest time without an
 * acknowledgement from then on. Each slice has a new log, and all servers run again before it.
 */
public final class Kills {
  private final Cluster cluster;
  private @Nullable Appends appends;
  private volatile boolean killed;
  private long lastNanos;
  private long longestNanos;

  /** A cluster with one server more than a log has replicas. */
  public interface Cluster {
    /** Starts the servers that do not run, and creates a log. */
    Appends.Log restore() throws Exception;

    /** Returns the process id of a server that stores the newest log. */
    long victim() throws Exception;
  }

  private Kills(Cluster cluster) {
    this.cluster = cluster;
  }

  public static Workload workload(Cluster cluster) {
    Kills kills = new Kills(cluster);
    return new Workload(kills::prepare, kills::run, kills::finish);
  }

  private void prepare() throws Exception {
    finish();
    appends = new Appends(cluster.restore());
    // The first append chooses the replicas.
    appends.run(1, Duration.ZERO, () -> {});
  }

  private Slice run(Duration time) throws Exception {
    ProcessHandle victim = ProcessHandle.of(cluster.victim()).orElseThrow();
    killed = false;
    CompletableFuture<Void> kill =
        CompletableFuture.runAsync(
            () -> kill(victim),
            CompletableFuture.delayedExecutor(time.toMillis() / 2, TimeUnit.MILLISECONDS));
    Objects.requireNonNull(appends).run(Appends.outstanding(Work.KILL), time, this::onAcknowledged);
    if (!killed) {
      throw new IllegalStateException("the slice ended before the kill");
    }
    kill.join();
    return pause();
  }

  private synchronized void kill(ProcessHandle victim) {
    longestNanos = 0;
    lastNanos = System.nanoTime();
    killed = victim.destroyForcibly();
  }

  private synchronized void onAcknowledged() {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos);
    lastNanos = now;
  }

  private synchronized Slice pause() {
    return new Slice(1, longestNanos / 1e9);
  }

  private void finish() throws Exception {
    if (appends != null) {
      appends.finish();
    }
  }
}
