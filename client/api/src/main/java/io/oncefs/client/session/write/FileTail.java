package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Tail;
import io.oncefs.client.core.TailRequest;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.OpenTail;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Where a file is appended to. Shared by all who use the file in this client: one question to the
 * master serves all who wait, and a chunk is reported at most every {@value #SEAL_EVERY_MILLIS} ms.
 *
 * <p>A caller shares only a question that ends by its own deadline. That question may time out
 * earlier, so a caller that has time left must ask again.
 */
public final class FileTail {
  private static final long SEAL_EVERY_MILLIS = 500;
  private static final long SEAL_ANOTHER_EVERY_MILLIS = 50;
  private static final int STALE_MAX = 8;

  private final ClientContext context;
  private final FileId file;
  private @Nullable Tail known;
  private @Nullable Asked reading;
  private @Nullable Asked sealing;
  private @Nullable ChunkId sealAskedChunk;
  private long sealAskedNanos;

  public FileTail(ClientContext context, FileId file) {
    this.context = context;
    this.file = file;
  }

  /** A question to the master that is under way, or was answered. */
  private record Asked(CompletableFuture<Tail> tail, long sinceNanos, long deadlineNanos) {
    boolean endsBy(long nanos) {
      return !tail.isDone() && deadlineNanos <= nanos;
    }
  }

  FileId file() {
    return file;
  }

  /** A tail that meets the need, opened if the file has none; fails with why there is none. */
  CompletableFuture<Tail> find(TailRequest need, long deadlineNanos) {
    if (known != null && need.isMetBy(known)) {
      return CompletableFuture.completedFuture(known);
    }
    ChunkId ending = need.troubled();
    if (ending != null && need.seal() != null && maySeal(ending)) {
      return seal(ending, need.seal(), deadlineNanos);
    }
    return read(need.sinceNanos(), deadlineNanos);
  }

  private boolean maySeal(ChunkId chunk) {
    long millis = chunk.equals(sealAskedChunk) ? SEAL_EVERY_MILLIS : SEAL_ANOTHER_EVERY_MILLIS;
    return sealAskedChunk == null
        || isSealing(chunk)
        || context.now() - sealAskedNanos >= millis * 1_000_000;
  }

  private boolean isSealing(ChunkId chunk) {
    return sealing != null && !sealing.tail().isDone() && chunk.equals(sealAskedChunk);
  }

  private CompletableFuture<Tail> seal(ChunkId chunk, SealReason reason, long deadlineNanos) {
    if (sealing != null && isSealing(chunk) && sealing.endsBy(deadlineNanos)) {
      return sealing.tail();
    }
    long since = context.now();
    sealAskedChunk = chunk;
    sealAskedNanos = since;
    CompletableFuture<Tail> asked =
        context
            .masters()
            .ask(
                new SealChunk(chunk, reason, null, true),
                MasterReply.SealDecided.class,
                deadlineNanos)
            .thenCompose(decided -> next(decided, since, deadlineNanos))
            .exceptionallyCompose(thrown -> unknown(chunk, thrown, since, deadlineNanos));
    sealing = new Asked(asked, since, deadlineNanos);
    return asked;
  }

  private CompletableFuture<Tail> next(
      MasterReply.SealDecided decided, long sinceNanos, long deadlineNanos) {
    ChunkInfo next = decided.nextTail();
    return next != null && next.isOpen()
        ? CompletableFuture.completedFuture(learn(new Tail(next, sinceNanos)))
        : read(sinceNanos, deadlineNanos);
  }

  /** The masters do not know the chunk: its file was deleted, or they were restored. */
  private CompletableFuture<Tail> unknown(
      ChunkId chunk, Throwable thrown, long sinceNanos, long deadlineNanos) {
    Failure failure = OperationFailed.failureOf(thrown);
    if (failure.kind() != Failure.Kind.NOT_FOUND) {
      return OperationFailed.future(failure);
    }
    if (known != null && known.chunk().equals(chunk)) {
      known = null;
    }
    return read(sinceNanos, deadlineNanos);
  }

  private CompletableFuture<Tail> read(long sinceNanos, long deadlineNanos) {
    Asked under = reading;
    if (under != null && under.endsBy(deadlineNanos) && under.sinceNanos() >= sinceNanos) {
      return under.tail();
    }
    long since = context.now();
    Asked asked = new Asked(readFrom(since, deadlineNanos, 0), since, deadlineNanos);
    reading = asked;
    return asked.tail();
  }

  private CompletableFuture<Tail> readFrom(long sinceNanos, long deadlineNanos, int stale) {
    return context
        .lastChunk(file, deadlineNanos)
        .thenCompose(
            found -> {
              ChunkInfo last = found.orElse(null);
              return last != null && last.isOpen()
                  ? CompletableFuture.completedFuture(learn(new Tail(last, sinceNanos)))
                  : open(last, sinceNanos, deadlineNanos, stale);
            });
  }

  private CompletableFuture<Tail> open(
      @Nullable ChunkInfo last, long sinceNanos, long deadlineNanos, int stale) {
    ChunkId predecessor = last == null ? null : last.description().chunk();
    return context
        .masters()
        .ask(new OpenTail(file, predecessor, beside()), MasterReply.Chunk.class, deadlineNanos)
        .thenApply(opened -> learn(new Tail(opened.chunk(), sinceNanos)))
        .exceptionallyCompose(thrown -> again(thrown, sinceNanos, deadlineNanos, stale));
  }

  /** Small appends to files with the same servers travel and are synced together. */
  private @Nullable Id128 beside() {
    return context.appendSize().isSmall() ? context.masters().client() : null;
  }

  private CompletableFuture<Tail> again(
      Throwable thrown, long sinceNanos, long deadlineNanos, int stale) {
    Failure failure = OperationFailed.failureOf(thrown);
    return failure.kind() == Failure.Kind.STALE && stale < STALE_MAX
        ? readFrom(sinceNanos, deadlineNanos, stale + 1)
        : OperationFailed.future(failure);
  }

  /** Keeps the newest; says what who has asked for it may go on with. */
  private Tail learn(Tail found) {
    Tail before = known;
    if (before == null || found.isNewerThan(before)) {
      if (before != null && !before.chunk().equals(found.chunk())) {
        context.events().tailChanged();
      }
      known = found;
    } else if (found.chunk().compareTo(before.chunk()) < 0) {
      known = new Tail(before.info(), Math.max(before.readNanos(), found.readNanos()));
      return known;
    }
    return found;
  }
}
