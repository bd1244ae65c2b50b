package io.oncefs.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.DaemonPool;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a retention from {@linkplain Retention#deletesEmptied deleting} the files of open
 * appenders. A deleted file forgets its writers, so their next run could store its records again.
 *
 * <p>Each file that has stopped growing is checked about once a minute. If such a retention applies
 * to it, its attribute {@link FileProperties#IN_USE_ATTRIBUTE} gets the cluster time. Thread-safe.
 */
final class InUseMarks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InUseMarks.class);

  private static final long ROUND_MILLIS = 1_000;

  /** A new retention waits twice as long before it deletes anything. */
  private static final long PAUSE_MILLIS_MAX = 60_000;

  private static final int MARKS_PER_AGE = 4;

  /** The use of one file by the appenders of this client. */
  static final class Use {
    /** Changes only within {@code files.compute}. */
    private int appenders;

    private volatile boolean grown = true;

    // These are used only by the current round.
    private long checkedNanos;
    private long pauseMillis;
    private long markedMillis = -1;
    private boolean warned;

    /** Notes an append with bytes, which a retention counts as a use by itself. */
    void onGrowth() {
      if (!grown) {
        grown = true;
      }
    }
  }

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final PropertyClient properties;
  private final UsageClient usage;
  private final Clock clock;
  private final Map<FileId, Use> files = new ConcurrentHashMap<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final ExecutorService worker = DaemonPool.of("oncefs-in-use", 1);

  InUseMarks(ClusterSession session, NamespaceClient namespace, Clock clock) {
    this.session = session;
    this.namespace = namespace;
    this.properties = new PropertyClient(session, namespace);
    this.usage = new UsageClient(session);
    this.clock = clock;
  }

  /** Counts an open appender of a file. */
  Use add(FileId file) {
    Use use =
        files.compute(
            file,
            (same, known) -> {
              Use counted = known == null ? new Use() : known;
              counted.appenders++;
              return counted;
            });
    scheduleRound();
    return use;
  }

  void remove(FileId file) {
    files.computeIfPresent(file, (same, use) -> --use.appenders == 0 ? null : use);
  }

  private void scheduleRound() {
    if (!files.isEmpty() && running.compareAndSet(false, true)) {
      var unused =
          session
              .pause(TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS))
              .thenRunAsync(this::runRound, worker);
    }
  }

  private void runRound() {
    try {
      files.forEach(this::renewIfDue);
    } finally {
      running.set(false);
      scheduleRound();
    }
  }

  private void renewIfDue(FileId file, Use use) {
    if (use.grown) {
      use.grown = false;
    } else if (clock.nanos() - use.checkedNanos >= TimeUnit.MILLISECONDS.toNanos(use.pauseMillis)
        || use.pauseMillis == 0) {
      use.checkedNanos = clock.nanos();
      use.pauseMillis = PAUSE_MILLIS_MAX;
      try {
        renew(namespace.file(file.value()).path(), use);
      } catch (NotFound | ReadOnly | ClientClosed ended) {
        // The appender reports this with its next append.
      } catch (PermissionDenied denied) {
        if (!use.warned) {
          use.warned = true;
          LOG.warn("cannot keep a retention from deleting a file in use: {}", denied.getMessage());
        }
      } catch (OnceFsException failed) {
        use.pauseMillis = ROUND_MILLIS * MARKS_PER_AGE;
      }
    }
  }

  private void renew(String path, Use use) throws OnceFsException {
    Retention retention;
    try {
      retention =
          properties.retention(path).map(RetentionInfo::retention).orElse(Retention.FOREVER);
    } catch (PermissionDenied unreadable) {
      // It is not known that the file needs a mark, so there is nothing to warn of.
      return;
    }
    if (retention.deletesEmptied()) {
      long intervalMillis = retention.maxAge().toMillis() / MARKS_PER_AGE;
      use.pauseMillis = Math.min(use.pauseMillis, intervalMillis);
      long now = usage.clusterTime().millis();
      if (use.markedMillis < 0
          || now < use.markedMillis
          || now - use.markedMillis >= intervalMillis) {
        Slice value = Slice.of(Long.toString(now).getBytes(UTF_8));
        properties.setAttributes(
            path, List.of(new Attribute(FileProperties.IN_USE_ATTRIBUTE, value)), List.of());
        use.markedMillis = now;
      }
    }
  }

  @Override
  public void close() {
    files.clear();
    worker.shutdown();
  }
}
