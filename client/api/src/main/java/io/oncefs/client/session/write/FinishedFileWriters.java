package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.ReplicaRound;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.WriterRow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the state of writers from the sealed last chunk of a file, such as a finished one. It has
 * no primary that could be asked.
 */
public final class FinishedFileWriters {
  private static final long PAUSE_NANOS = 100_000_000L;

  private final ClientContext context;
  private final FileId file;
  private final boolean awaitsSeal;
  private final long deadlineNanos;
  private final AttemptTimeout timeout = new AttemptTimeout();
  private final CompletableFuture<List<WriterRow>> rows = new CompletableFuture<>();

  private FinishedFileWriters(ClientContext context, FileId file, boolean awaitsSeal) {
    this.context = context;
    this.file = file;
    this.awaitsSeal = awaitsSeal;
    this.deadlineNanos = context.deadline();
  }

  /** Returns the writer's row, or nothing if the file does not know the writer. */
  public static CompletableFuture<Optional<WriterRow>> find(
      ClientContext context, FileId file, WriterId writer) {
    FinishedFileWriters lookup = new FinishedFileWriters(context, file, true);
    lookup.locate();
    return lookup.rows.thenApply(
        all -> all.stream().filter(each -> each.writer().equals(writer)).findFirst());
  }

  /** Returns all rows, or none if the file has an open tail. */
  public static CompletableFuture<List<WriterRow>> listIfSealed(
      ClientContext context, FileId file) {
    FinishedFileWriters lookup = new FinishedFileWriters(context, file, false);
    lookup.locate();
    return lookup.rows;
  }

  private void locate() {
    context.when(
        context.lastChunk(file, deadlineNanos),
        last ->
            last.filter(each -> awaitsSeal || !each.isOpen())
                .ifPresentOrElse(this::fetch, () -> rows.complete(List.of())),
        failure -> context.fail(rows, failure));
  }

  private void fetch(ChunkInfo last) {
    Position sealedAt = last.sealedAt();
    List<ReplicaLocation> replicas = last.description().replicas();
    if (sealedAt == null || replicas.isEmpty()) {
      retry("the masters know no sealed replica");
      return;
    }
    ChunkRequest request = new ChunkRequest.FetchWriters(last.description().chunk(), sealedAt);
    context.when(
        ReplicaRound.ask(
            replicas, each -> call(each, request), ChunkReply.Writers.class::isInstance),
        reply -> rows.complete(((ChunkReply.Writers) reply).table().rows()),
        failure -> retry(failure.message()));
  }

  private CompletableFuture<ChunkReply> call(ReplicaLocation replica, ChunkRequest request) {
    long began = context.now();
    long nanos =
        Math.max(
            1,
            Math.min(timeout.nanos(context.settings().readAttemptNanos()), deadlineNanos - began));
    return context
        .call(replica.destination(), request, nanos)
        .whenComplete((reply, thrown) -> {
          if (thrown != null && context.now() - began >= nanos) {
            timeout.onTimeout();
          }
        });
  }

  private void retry(String problem) {
    long leftNanos = deadlineNanos - context.now();
    if (leftNanos > PAUSE_NANOS) {
      context.loop().after(PAUSE_NANOS, this::locate);
    } else if (leftNanos > 0) {
      context.loop().after(leftNanos, () -> retry(problem));
    } else {
      context.fail(
          rows,
          Failure.of(
                  Failure.Kind.UNAVAILABLE,
                  "the writers of "
                      + file
                      + " could not be read "
                      + context.within(context.settings().requestNanos())
                      + ": "
                      + problem)
              .because(Reason.Plain.REQUEST_TIMEOUT));
    }
  }
}
