package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Extends the copy of one file, by carrying out the effects of its {@link CopyCore}. At most one
 * change is in flight to the target's masters, so {@link #cancel} can wait for it.
 */
final class FileCopy {
  private static final int EXTENTS_PER_LIST = 64;

  final FileId source;
  final FileId target;
  final long chunkBytes;
  final CopyCore core;
  private final Link link;
  private final SourceChunks chunks;

  /** Its last steps at the target. */
  private CompletableFuture<Void> steps = Link.done();

  /**
   * @param length the copy's committed length, including an open tail
   */
  FileCopy(Link link, SourceChunks chunks, MirrorCopy stored, long length) {
    this.link = link;
    this.chunks = chunks;
    this.source = stored.source();
    this.target = stored.file().file();
    this.chunkBytes = stored.file().options().chunkBytes();
    this.core = new CopyCore(stored, length);
  }

  /**
   * Stops the copying. The future completes once no step can reach a later copy of the same file.
   */
  CompletableFuture<Void> cancel() {
    core.cancel();
    return steps;
  }

  /** See {@link CopyCore#copy}. */
  CompletableFuture<Void> copy(Prefix goal, long bytesMax) {
    return run(core.copy(goal, bytesMax), CopyEffect.Copied.class).thenRun(() -> {});
  }

  /** See {@link CopyCore#read}. */
  CompletableFuture<Slice> read(long offset, long end) {
    return run(core.read(offset, end), CopyEffect.BytesRead.class)
        .thenApply(CopyEffect.BytesRead::bytes);
  }

  /** Returns the step that settles the copy, or nothing unless it {@link CopyCore#canSettle}. */
  CompletableFuture<Optional<MirrorStep.Settle>> settle(FileLayout measured) {
    return core.canSettle(measured)
        ? run(core.settle(measured), CopyEffect.Settled.class)
            .thenApply(end -> Optional.of(end.step()))
        : completedFuture(Optional.empty());
  }

  private <E extends CopyEffect.End> CompletableFuture<E> run(CopyEffect first, Class<E> expected) {
    return Steps.drive(first, CopyEffect.End.class::isInstance, this::perform, core::onFailure)
        .thenCompose(end ->
            end instanceof CopyEffect.Failed failed
                ? OperationFailed.future(failed.failure())
                : completedFuture(expected.cast(end)));
  }

  private CompletableFuture<CopyEffect> perform(CopyEffect effect) {
    if (effect instanceof CopyEffect.ListExtents list) {
      return link.askSource(
              new MasterRequest.ListChunks(source, list.offset(), EXTENTS_PER_LIST, true),
              MasterReply.Chunks.class)
          .thenApply(core::onListed);
    } else if (effect instanceof CopyEffect.Reuse reuse) {
      MasterRequest copies =
          new MasterRequest.ListCopies(link.settings.target(), List.of(source), 0, false);
      return apply(List.of(reuse.step()))
          .thenCompose(applied -> link.askTarget(copies, MasterReply.Copies.class))
          .thenApply(core::onReused);
    } else if (effect instanceof CopyEffect.FetchBatches fetch) {
      return chunks
          .batches(fetch.extent(), fetch.fromLsn(), fetch.bytesMax())
          .thenApply(core::onBatches);
    } else if (effect instanceof CopyEffect.FetchBytes fetch) {
      return chunks.bytes(fetch.extent(), fetch.offset(), fetch.end()).thenApply(core::onBytes);
    } else if (effect instanceof CopyEffect.FetchWriters fetch) {
      return chunks.writers(fetch.chunk()).thenApply(core::onWriters);
    } else if (effect instanceof CopyEffect.ReadModified) {
      return link.askSource(new MasterRequest.StatFile(source), MasterReply.Status.class)
          .thenApply(reply -> core.onModified(reply.status().modifiedMillis()));
    }
    return performWithoutResult(effect).thenApply(done -> core.onDone());
  }

  private CompletableFuture<?> performWithoutResult(CopyEffect effect) {
    if (effect instanceof CopyEffect.Edit edit) {
      return apply(edit.steps());
    } else if (effect instanceof CopyEffect.Replay replay) {
      return link.inOrder(
          replay.batches().iterator(),
          batch -> link.atTarget(cluster -> cluster.replay(target, replay.version(), batch)));
    } else if (effect instanceof CopyEffect.Pause pause) {
      return link.pause(pause.nanos());
    }
    invariant(effect instanceof CopyEffect.GiveWay, "unknown effect: %s", effect);
    return link.giveWay();
  }

  /** A step with an unknown outcome may still arrive, so its failure ends the session. */
  private CompletableFuture<Void> apply(List<MirrorStep> next) {
    invariant(steps.isDone(), "the copy of %s has two changes in flight", source);
    steps = link.apply(next).exceptionallyCompose(this::endSession);
    return steps;
  }

  private CompletableFuture<Void> endSession(Throwable thrown) {
    Failure failure = CopyCore.notAboutTheSource(OperationFailed.failureOf(thrown));
    link.abandon(failure);
    link.broken.completeExceptionally(new OperationFailed(failure));
    return OperationFailed.future(failure);
  }
}
