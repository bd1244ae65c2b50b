package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.OpenTransaction;
import io.oncefs.client.session.SmallTransactions;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.Slices;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Applies a group of commits. It brings each copy to the offset of its part, and then appends all
 * parts in one transaction, whose commit also records the names and the mirror's progress. Bytes
 * that the source has since cut off or trimmed are left out. So are the parts of late files that
 * the target holds back, which get them later.
 */
final class CommitReplay {
  private final Link link;
  private final ActiveFiles active;
  private final CommitGroup group;
  private final MirrorStep.Progress progress;
  private final List<Part> parts = new ArrayList<>();
  private final Set<FileId> skipped = new HashSet<>();

  /** The bytes of the parts, if they are few enough to be read before the commit. */
  private final Map<Part, Slice> contents = new LinkedHashMap<>();

  private record Part(FileCopy copy, long start, long end) {
    long bytes() {
      return end - start;
    }
  }

  CommitReplay(Link link, ActiveFiles active, CommitGroup group, MirrorStep.Progress progress) {
    this.link = link;
    this.active = active;
    this.group = group;
    this.progress = progress;
  }

  CompletableFuture<Void> run() {
    Set<FileId> sources = group.ranges.keySet();
    return active
        .activate(sources.stream().map(each -> new MirrorStep.Activate(each, null, null)).toList())
        .thenCompose(activated ->
            active.pollOthersDuring(
                link.inParallel(active.among(sources), this::reachPart), sources))
        .thenCompose(copied -> link.apply(chooseParts(active.among(sources))))
        .thenCompose(removed ->
            parts.isEmpty()
                ? link.apply(List.of(new MirrorStep.SetNames(group.names()), progress))
                : commit());
  }

  private CompletableFuture<?> reachPart(ActiveFile file) {
    file.onEvent();
    Prefix before = rangeOf(file).before();
    if (!file.held) {
      return file.copyAll(before)
          .thenCompose(copied -> {
            Failure problem = file.problem();
            return problem == null ? Link.done() : OperationFailed.future(problem);
          });
    }
    return (file.isBusy()
            ? completedFuture(false)
            : active.await(file, file.copyAll(before), link.settings.patienceNanos()))
        .thenAccept(ended -> {
          if (!ended || file.problem() != null) {
            skipped.add(file.copy.source);
            file.copy.core.release(rangeOf(file).after());
            file.requireWhole();
          }
        });
  }

  private CommitGroup.Range rangeOf(ActiveFile file) {
    return Objects.requireNonNull(group.ranges.get(file.copy.source));
  }

  /**
   * Returns the steps that remove the copies whose parts are gone, so that no file shows a commit
   * as missing.
   */
  private List<MirrorStep> chooseParts(List<ActiveFile> files) {
    List<MirrorStep> removals = new ArrayList<>();
    for (ActiveFile each : files) {
      long end = each.copy.core.endOf(rangeOf(each).after());
      if (each.isGone()) {
        removals.add(new MirrorStep.RemoveFile(each.copy.source));
        active.forget(each.copy.source);
      } else if (each.copy.core.length() < end && !skipped.contains(each.copy.source)) {
        parts.add(new Part(each.copy, each.copy.core.length(), end));
      }
    }
    return removals;
  }

  private CompletableFuture<Void> commit() {
    MirrorStep.Begin begin = new MirrorStep.Begin(group.names(), progress);
    CompletableFuture<MasterReply.Transaction> decided =
        parts.stream().mapToLong(Part::bytes).sum() <= SmallTransactions.BYTES_MAX
            ? link.inParallel(parts, this::read).thenCompose(read -> beginAndCommit(begin))
            : link.step(begin, MasterReply.Transaction.class)
                .thenCompose(begun -> open(begun).commitStaged(stagedParts()));
    return decided.thenCompose(reply -> {
      TransactionStatus status = reply.status();
      if (status.state() != TransactionStatus.State.COMMITTED) {
        return Link.retry("target: transaction " + status.id() + " of the mirror was aborted");
      }
      parts.forEach(each -> each.copy().core.committedTo(each.end()));
      return Link.done();
    });
  }

  private CompletableFuture<Void> read(Part part) {
    List<Slice> pieces = new ArrayList<>();
    return forEachPiece(part, piece -> completedFuture(pieces.add(piece)))
        .thenRun(() -> contents.put(part, Slices.join(pieces)));
  }

  private CompletableFuture<MasterReply.Transaction> beginAndCommit(MirrorStep.Begin begin) {
    List<BeginAndCommit.Part> all = new ArrayList<>();
    contents.forEach(
        (part, bytes) -> all.add(BeginAndCommit.Part.of("", part.copy().target, bytes)));
    return link.beginAndCommit(begin, all)
        .thenCompose(begun ->
            BeginAndCommit.hasCommitted(begun)
                ? completedFuture(begun)
                : open(begun)
                    .commit(all.stream().map(CommitReplay::small).toList(), stagedParts()));
  }

  private static SmallPart small(BeginAndCommit.Part part) {
    return part.to(Objects.requireNonNull(part.file()));
  }

  private OpenTransaction open(MasterReply.Transaction begun) {
    return new OpenTransaction(new AtTarget(), begun.status().id(), WriterSettings.DEFAULT);
  }

  private final class AtTarget implements OpenTransaction.Calls {
    @Override
    public <T> CompletableFuture<T> call(Function<ClusterSession, CompletableFuture<T>> step) {
      return link.atTarget(step);
    }

    @Override
    public <T> CompletableFuture<?> forEach(
        List<T> items, Function<T, CompletableFuture<?>> action) {
      return link.inParallel(items, action);
    }
  }

  private List<OpenTransaction.Part> stagedParts() {
    return parts.stream()
        .map(each ->
            new OpenTransaction.Part(
                new NewPart(each.copy().target, each.copy().chunkBytes),
                each.bytes(),
                append -> forEachPiece(each, append)))
        .toList();
  }

  /** Reads a part in pieces that each fit into one record. */
  private CompletableFuture<Void> forEachPiece(
      Part part, Function<Slice, CompletableFuture<?>> consumer) {
    return link.forEachPage(part.start(), offset -> readPiece(part, offset, consumer));
  }

  /** Yields the offset of the next piece, if there is one. */
  private CompletableFuture<Optional<Long>> readPiece(
      Part part, long offset, Function<Slice, CompletableFuture<?>> consumer) {
    long end = Math.min(part.end(), offset + part.copy().chunkBytes);
    Slice known = contents.get(part);
    CompletableFuture<Slice> read =
        known == null
            ? part.copy().read(offset, end)
            : completedFuture(
                known.slice(
                    (int) (offset - part.start()),
                    (int) Math.min(end - offset, Limits.BATCH_BYTES_MAX)));
    return read.thenCompose(
            piece -> consumer.apply(piece).thenApply(consumed -> offset + piece.length()))
        .thenApply(next -> next < part.end() ? Optional.of(next) : Optional.empty());
  }
}
