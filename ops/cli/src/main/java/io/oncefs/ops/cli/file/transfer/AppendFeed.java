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
 * Sends records on a thread of its own, so that outcomes can be told while the next record is
 * waited for.
 */
public final class AppendFeed {
  /** Outcomes that wait to be told; the appender's own limit is in bytes. */
  private static final int WAITING_MAX = 10_000;

  private final Records records;
  private final Sending sending;
  private final Semaphore room = new Semaphore(WAITING_MAX);

  /** In the order they were sent; behind the last one an empty element. */
  private final BlockingQueue<Optional<CompletableFuture<AppendResult>>> sent =
      new LinkedBlockingQueue<>();

  private volatile @Nullable Exception cut;
  private boolean ended;

  private AppendFeed(Records records, Sending sending) {
    this.records = records;
    this.sending = sending;
  }

  /** Where records come from. */
  public interface Records {
    /** The next one, or null; may take any time. */
    byte @Nullable [] next() throws IOException, CommandFailure;
  }

  /** Where they go. */
  public interface Sending {
    CompletableFuture<AppendResult> send(byte[] each) throws IOException;
  }

  public static AppendFeed start(Records records, Sending sending) {
    AppendFeed feed = new AppendFeed(records, sending);
    Threads.start("append", feed::run);
    return feed;
  }

  private void run() {
    try {
      byte[] each = records.next();
      while (each != null && send(each)) {
        room.acquire();
        each = records.next();
      }
    } catch (IOException | CommandFailure | RuntimeException failed) {
      cut = failed;
    } catch (InterruptedException stop) {
      cut = new InterruptedIOException("interrupted while appending");
    }
    sent.add(Optional.empty());
  }

  private synchronized boolean send(byte[] each) throws IOException {
    if (!ended) {
      sent.add(Optional.of(sending.send(each)));
    }
    return !ended;
  }

  /**
   * The outcome to be of the next record; null after the last one.
   *
   * @param idle is run before this waits
   * @throws IOException what kept further records from being sent
   * @throws CommandFailure likewise
   */
  @Nullable CompletableFuture<AppendResult> next(Runnable idle) throws IOException, CommandFailure {
    if (sent.isEmpty()) {
      idle.run();
    }
    try {
      Optional<CompletableFuture<AppendResult>> next = sent.take();
      room.release();
      if (next.isEmpty()) {
        throwCut();
      }
      return next.orElse(null);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for more to append");
    }
  }

  private void throwCut() throws IOException, CommandFailure {
    Exception failed = cut;
    if (failed instanceof IOException known) {
      throw known;
    } else if (failed instanceof CommandFailure known) {
      throw known;
    } else if (failed != null) {
      throw new IllegalStateException("records could not be sent", failed);
    }
  }

  /** Sends nothing more; returns what was sent and not told yet. */
  synchronized List<CompletableFuture<AppendResult>> end() {
    ended = true;
    List<Optional<CompletableFuture<AppendResult>>> rest = new ArrayList<>();
    room.release(sent.drainTo(rest));
    return rest.stream().flatMap(Optional::stream).toList();
  }
}
