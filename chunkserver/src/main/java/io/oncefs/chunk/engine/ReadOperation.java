package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Timer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read, from request to reply. After an optional inline attempt, it runs on one event loop: at
 * the start, whenever the chunk changes during a long poll, and when the poll expires.
 */
final class ReadOperation implements Runnable {
  private static final int WAIT_MILLIS_MAX = 60_000;

  private final ReadExecutor readers;
  private final EventLoop loop;
  private final Read request;
  private final Consumer<ChunkReply> answer;
  private final Runnable wake;
  private @Nullable Timer pollTimer;
  private boolean mayWait;
  private boolean answered;

  ReadOperation(ReadExecutor readers, EventLoop loop, Read request, Consumer<ChunkReply> answer) {
    this.readers = readers;
    this.loop = loop;
    this.request = request;
    this.answer = answer;
    this.wake = () -> loop.execute(this);
    this.mayWait = request.waitMillis() > 0;
  }

  /**
   * Tries to answer on the calling thread. If it returns false, {@link #run} must be scheduled on
   * the loop.
   */
  boolean tryInline() {
    boolean[] noBytesYet = new boolean[1];
    ChunkReply reply = readers.orRefused(request.chunk(), () -> serve(noBytesYet));
    if (noBytesYet[0] && mayWait) {
      return false;
    }
    answer.accept(reply);
    return true;
  }

  @Override
  public void run() {
    if (answered) {
      return;
    }
    ChunkReply reply = tryRead();
    if (reply == null) {
      readers.views().await(request.chunk(), wake);
      // Try again, because the chunk may have changed before the listener was registered.
      reply = tryRead();
      if (reply == null) {
        return;
      }
    }
    answered = true;
    if (pollTimer != null) {
      pollTimer.cancel();
      readers.release();
      readers.views().cancelAwait(request.chunk(), wake);
    }
    answer.accept(reply);
  }

  /** Returns the reply, or null if the read must wait. */
  private @Nullable ChunkReply tryRead() {
    boolean[] noBytesYet = new boolean[1];
    ChunkReply reply = readers.orRefused(request.chunk(), () -> serve(noBytesYet));
    return noBytesYet[0] && mayWait && startLongPoll() ? null : reply;
  }

  private boolean startLongPoll() {
    if (pollTimer == null && readers.tryAcquireLongPoll()) {
      pollTimer =
          loop.after(
              Math.min(request.waitMillis(), WAIT_MILLIS_MAX) * 1_000_000L,
              () -> {
                mayWait = false;
                run();
              });
    }
    return pollTimer != null;
  }

  private ChunkReply serve(boolean[] noBytesYet) throws ReadFailed, StoreDamaged {
    ReplicaView view = readers.viewOf(request.chunk());
    if (view == null || view.diverged() || view.isCopying()) {
      return ReadExecutor.notHere(request.chunk());
    }
    long limit = view.servable(request.provenLength());
    if (request.offset() >= limit) {
      noBytesYet[0] = !view.isSealed();
      return new ChunkReply.ReadBytes(Slice.EMPTY, 0, limit, view.isSealed());
    }
    Slice bytes = readers.store().read(request.chunk(), request.offset(), limit, request.max());
    if (bytes.length() == 0 && readers.store().replica(request.chunk()) == null) {
      return ReadExecutor.notHere(request.chunk());
    }
    readers.meter().served(bytes.length());
    return new ChunkReply.ReadBytes(bytes, bytes.crc32c(), limit, view.isSealed());
  }
}
