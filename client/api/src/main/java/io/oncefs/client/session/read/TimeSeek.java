package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.OpenChunkCall;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListChunks;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offset from which a file has everything that was stored at or after a time. Confined to
 * the client's event loop.
 *
 * <pre>
 * asked        answer                                     next
 * the masters  they have stopped after many chunks        the masters, from there
 * the masters  the file was cut or restored meanwhile     the masters, from the beginning
 * the masters  a sealed byte may be late enough           the end
 * the masters  all sealed bytes are older                 the primary, if there is a tail
 * the primary  its marks                                  the end
 * the primary  the chunk was sealed or freed              the masters, from there
 * </pre>
 */
public final class TimeSeek {
  /**
   * The result of a seek.
   *
   * @param layout has the truncations, the revisions and the first offset to which the offset
   *     refers. Its length and its last chunk are not reliable.
   * @param trimmed whether bytes of that time may have been trimmed
   * @param approximate whether the time of the byte at the offset is unknown
   */
  public record Found(long offset, FileLayout layout, boolean trimmed, boolean approximate) {}

  private final ClientContext context;
  private final FileId file;
  private final long sinceMillis;
  private final CompletableFuture<Found> result = new CompletableFuture<>();
  private long deadlineNanos;

  /** Every readable byte before it, in the file that {@link #layout} describes, is too old. */
  private long offset;

  private FileLayout layout = FileLayout.endingWith(null);

  private TimeSeek(ClientContext context, FileId file, long sinceMillis) {
    this.context = context;
    this.file = file;
    this.sinceMillis = sinceMillis;
    this.deadlineNanos = context.deadline();
  }

  public static CompletableFuture<Found> run(ClientContext context, FileId file, long sinceMillis) {
    TimeSeek seek = new TimeSeek(context, file, sinceMillis);
    seek.askMasters();
    return seek.result;
  }

  private void askMasters() {
    ListChunks request = new ListChunks(file, offset, 1, true).since(sinceMillis);
    context.when(
        context.masters().ask(request, MasterReply.Chunks.class, deadlineNanos),
        this::onListed,
        failure -> context.fail(result, failure));
  }

  private void onListed(MasterReply.Chunks page) {
    FileLayout before = layout;
    layout = page.layoutOrPlain();
    MasterReply.ChunkTimes times = Objects.requireNonNull(page.times());
    if (offset > 0
        && !(before.truncations().equals(layout.truncations())
            && before.revisions().equals(layout.revisions()))) {
      offset = 0;
      askMasters();
      return;
    }
    offset = times.offset();
    ChunkInfo chunk = page.chunks().isEmpty() ? null : page.chunks().get(0);
    if (!times.found()) {
      deadlineNanos = context.deadline();
      askMasters();
    } else if (chunk != null && chunk.isOpen()) {
      askPrimary(chunk);
    } else {
      finish(chunk != null && offset < chunk.end() && times.appendedMillis().get(0) == 0);
    }
  }

  private void askPrimary(ChunkInfo tail) {
    CommittedLength request = new CommittedLength(tail.description().chunk(), true);
    context.when(
        OpenChunkCall.ask(context, tail, request, CommittedTo.class, deadlineNanos),
        answer -> onPrimaryAnswer(tail, answer.reply()),
        this::onPrimaryFailure);
  }

  private void onPrimaryAnswer(ChunkInfo tail, @Nullable CommittedTo committed) {
    if (committed == null) {
      askMasters();
    } else {
      offset = tail.start() + committed.times().offsetAt(sinceMillis);
      finish(committed.times().length() < committed.length());
    }
  }

  private void onPrimaryFailure(Failure failure) {
    if (failure.kind() == Failure.Kind.NOT_FOUND) {
      askMasters();
    } else {
      context.fail(result, failure);
    }
  }

  private void finish(boolean approximate) {
    boolean trimmed = offset > 0 && offset == layout.firstOffset();
    result.complete(new Found(offset, layout, trimmed, approximate));
  }
}
