package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.runtime.EventLoop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One search for recorded results from question to answer. It goes through a chunk some batches at
 * a time, and other reads go in between: there may be a million.
 */
final class RecordLookup implements Runnable {
  static final int BATCHES_AT_ONCE = 4_096;

  private final ReadExecutor readers;
  private final EventLoop loop;
  private final FindRecords request;
  private final Consumer<ChunkReply> answer;
  private @Nullable RecordPage page;
  private boolean sealed;
  private boolean goesOn;

  RecordLookup(
      ReadExecutor readers, EventLoop loop, FindRecords request, Consumer<ChunkReply> answer) {
    this.readers = readers;
    this.loop = loop;
    this.request = request;
    this.answer = answer;
  }

  @Override
  public void run() {
    goesOn = false;
    ChunkReply reply = readers.orRefused(request.chunk(), this::look);
    if (goesOn) {
      loop.execute(this);
    } else {
      answer.accept(reply);
    }
  }

  /** The answer, unless the search goes on. */
  private ChunkReply look() throws ReadFailed, StoreDamaged {
    RecordPage found = page == null ? begin() : page;
    if (found == null) {
      return ReadExecutor.notHere(request.chunk());
    }
    long to = Math.min(found.end(), found.seenTo() + BATCHES_AT_ONCE);
    if (found.seenTo() < to) {
      readers.store().records(request.chunk(), found.seenTo(), to, found);
    }
    goesOn = found.seenTo() == to && to < found.end();
    // Batches go before the view does, when a replica is dropped.
    return found.hasSeenAll() ? found.reply(sealed) : ReadExecutor.notHere(request.chunk());
  }

  private @Nullable RecordPage begin() throws ReadFailed, StoreDamaged {
    ReplicaView view = readers.viewOf(request.chunk());
    if (view != null && !view.diverged() && !view.isCopying()) {
      sealed = view.isSealed();
      page = new RecordPage(request, view.committed());
    }
    return page;
  }
}
