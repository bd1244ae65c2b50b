package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.runtime.EventLoop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One search for recorded results. A chunk can have a million batches, so it reads them in steps
 * and lets other reads run in between.
 */
final class RecordLookup implements Runnable {
  static final int BATCHES_PER_STEP = 4_096;

  private final ReadExecutor readers;
  private final EventLoop loop;
  private final FindRecords request;
  private final Consumer<ChunkReply> answer;
  private @Nullable RecordPage page;
  private boolean sealed;
  private boolean unfinished;

  RecordLookup(
      ReadExecutor readers, EventLoop loop, FindRecords request, Consumer<ChunkReply> answer) {
    this.readers = readers;
    this.loop = loop;
    this.request = request;
    this.answer = answer;
  }

  @Override
  public void run() {
    unfinished = false;
    ChunkReply reply = readers.orRefused(request.chunk(), this::step);
    if (unfinished) {
      loop.execute(this);
    } else {
      answer.accept(reply);
    }
  }

  /** Runs one step. The reply counts only if the search is finished. */
  private ChunkReply step() throws ReadFailed, StoreDamaged {
    RecordPage found = page == null ? begin() : page;
    if (found == null) {
      return ReadExecutor.notHere(request.chunk());
    }
    long to = Math.min(found.end(), found.cursor() + BATCHES_PER_STEP);
    if (found.cursor() < to) {
      readers.store().records(request.chunk(), found.cursor(), to, found);
    }
    unfinished = found.cursor() == to && to < found.end();
    boolean needsTable = request.withInherited() && found.isFinished() && found.end() > 0;
    FirstBatch first = needsTable ? readers.store().firstBatch(request.chunk()) : null;
    // When a replica is dropped, its batches disappear before its view does.
    return found.isFinished() && (first != null || !needsTable)
        ? found.reply(sealed, first)
        : ReadExecutor.notHere(request.chunk());
  }

  private @Nullable RecordPage begin() throws ReadFailed, StoreDamaged {
    ReplicaView view = readers.viewOf(request.chunk());
    if (view != null && (!view.diverged() || isForSeal()) && !view.isCopying()) {
      sealed = view.isSealed();
      page = new RecordPage(request, view.committed());
    }
    return page;
  }

  /**
   * Whether restored masters look for transactions before they seal the chunk. A diverged replica
   * must answer them. It has diverged from a seal that they do not know, and may be the only one
   * that is left. Its committed batches are correct in any case.
   */
  private boolean isForSeal() {
    return request.writer().equals(TransactionBatch.WRITER);
  }
}
