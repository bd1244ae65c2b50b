package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.AppendResult;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Reads and sends records on its own thread, so that the caller can report outcomes while the input
 * blocks.
 */
public final class AppendFeed {
  /**
   * The limit on outcomes that are not yet reported. The appender's own limit counts only bytes.
   */
  private static final int UNREPORTED_MAX = 10_000;

  private final Records records;
  private final Sender sender;
  private final Semaphore permits = new Semaphore(UNREPORTED_MAX);

  /** The outcomes in the order of sending. An empty element marks the end. */
  private final BlockingQueue<Optional<CompletableFuture<AppendResult>>> sent =
      new LinkedBlockingQueue<>();

  private volatile @Nullable Exception failure;
  private boolean stopped;

  private AppendFeed(Records records, Sender sender) {
    this.records = records;
    this.sender = sender;
  }

  /** The source of the records. */
  public interface Records {
    /** Returns the next record, or null at the end. It may block indefinitely. */
    byte @Nullable [] next() throws IOException, CommandFailure;
  }

  /** Appends one record. */
  public interface Sender {
    CompletableFuture<AppendResult> send(byte[] each) throws IOException;
  }

  public static AppendFeed start(Records records, Sender sender) {
    AppendFeed feed = new AppendFeed(records, sender);
    Threads.start("append", feed::run);
    return feed;
  }

  private void run() {
    try {
      byte[] each = records.next();
      while (each != null && send(each)) {
        permits.acquire();
        each = records.next();
      }
    } catch (IOException | CommandFailure | RuntimeException failed) {
      failure = failed;
    } catch (InterruptedException interrupted) {
      failure = new InterruptedIOException("interrupted while appending");
    }
    sent.add(Optional.empty());
  }

  private synchronized boolean send(byte[] each) throws IOException {
    if (!stopped) {
      sent.add(Optional.of(sender.send(each)));
    }
    return !stopped;
  }

  /**
   * Returns the future outcome of the next record, or null after the last one.
   *
   * @param idle runs before this method blocks
   * @throws IOException if reading or sending a record failed
   * @throws CommandFailure if the input is invalid
   */
  @Nullable CompletableFuture<AppendResult> next(Runnable idle) throws IOException, CommandFailure {
    if (sent.isEmpty()) {
      idle.run();
    }
    try {
      Optional<CompletableFuture<AppendResult>> next = sent.take();
      permits.release();
      if (next.isEmpty()) {
        rethrowFailure();
      }
      return next.orElse(null);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for more to append");
    }
  }

  private void rethrowFailure() throws IOException, CommandFailure {
    Exception failed = failure;
    if (failed instanceof IOException known) {
      throw known;
    } else if (failed instanceof CommandFailure known) {
      throw known;
    } else if (failed != null) {
      throw new IllegalStateException("records could not be sent", failed);
    }
  }

  /** Stops sending, and returns the outcomes that {@link #next} has not returned yet. */
  synchronized List<CompletableFuture<AppendResult>> stopSending() {
    stopped = true;
    List<Optional<CompletableFuture<AppendResult>>> rest = new ArrayList<>();
    permits.release(sent.drainTo(rest));
    return rest.stream().flatMap(Optional::stream).toList();
  }
}
