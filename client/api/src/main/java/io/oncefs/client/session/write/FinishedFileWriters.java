package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.rpc.CallFailure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a writer's final state from the last chunk of a finished file, which has no primary that
 * could be asked.
 */
public final class FinishedFileWriters {
  private static final long PAUSE_NANOS = 100_000_000L;

  private final ClientContext context;
  private final FileId file;
  private final WriterId writer;
  private final long deadlineNanos;
  private final AttemptTimeout timeout = new AttemptTimeout();
  private final CompletableFuture<Optional<WriterRow>> row = new CompletableFuture<>();
  private int attempts;

  private FinishedFileWriters(ClientContext context, FileId file, WriterId writer) {
    this.context = context;
    this.file = file;
    this.writer = writer;
    this.deadlineNanos = context.deadline();
  }

  /** Returns the writer's row, or nothing if the file does not know the writer. */
  public static CompletableFuture<Optional<WriterRow>> find(
      ClientContext context, FileId file, WriterId writer) {
    FinishedFileWriters lookup = new FinishedFileWriters(context, file, writer);
    lookup.locate();
    return lookup.row;
  }

  private void locate() {
    context.when(
        context.lastChunk(file, deadlineNanos),
        last -> last.ifPresentOrElse(this::fetch, () -> row.complete(Optional.empty())),
        failure -> context.fail(row, failure));
  }

  private void fetch(ChunkInfo last) {
    Position sealedAt = last.sealedAt();
    List<ReplicaLocation> replicas = last.description().replicas();
    if (sealedAt == null || replicas.isEmpty()) {
      retry("the masters know no sealed replica");
      return;
    }
    context.call(
        replicas.get(attempts++ % replicas.size()).destination(),
        new ChunkRequest.FetchWriters(last.description().chunk(), sealedAt),
        Math.max(
            1,
            Math.min(
                timeout.nanos(context.settings().readAttemptNanos()),
                deadlineNanos - context.now())),
        reply -> {
          if (reply instanceof ChunkReply.Writers writers) {
            row.complete(
                writers.table().rows().stream()
                    .filter(each -> each.writer().equals(writer))
                    .findFirst());
          } else {
            retry(reply.toString());
          }
        },
        (failure, detail) -> {
          if (failure == CallFailure.TIMEOUT) {
            timeout.onTimeout();
          }
          retry(failure + " " + detail);
        });
  }

  private void retry(String problem) {
    if (context.now() + PAUSE_NANOS < deadlineNanos) {
      context.loop().after(PAUSE_NANOS, this::locate);
    } else {
      context.fail(
          row,
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              "the writers of "
                  + file
                  + " could not be read "
                  + context.within(context.settings().requestNanos())
                  + ": "
                  + problem));
    }
  }
}
