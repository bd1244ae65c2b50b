package io.oncefs.ops.gateway.stream;

import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.Caller;
import java.io.IOException;

/** Reads pieces of streams from the cluster. */
public final class StreamReads {
  /** A piece, and the file that it is from. */
  public record Result(StreamFile stream, Piece piece) {}

  private final Streams streams;
  private final MemoryBudget budget;

  public StreamReads(Streams streams, MemoryBudget budget) {
    this.streams = streams;
    this.budget = budget;
  }

  /**
   * Reads what follows an offset, without waiting for appends.
   *
   * @param events whether the piece becomes a server-sent event
   */
  public Result read(
      Caller caller, String path, String offset, boolean events, MemoryBudget.Share memory)
      throws IOException {
    StreamFile stream = streams.use(caller, path);
    StreamFile.Span span = stream.from(offset);
    Framing framing = Framing.of(stream.config().type(), events);
    long available = span.length() - span.position();
    int count = budget.affordable((int) Math.min(available, Piece.BYTES_MAX));
    memory.reserve(count);
    while (true) {
      byte[] bytes = stream.read(span.position(), count);
      Piece piece =
          new Piece(
              span.offsets(),
              span.position(),
              bytes,
              framing,
              span.length(),
              stream.info().finished());
      if (!piece.isTooShort()) {
        return new Result(stream, piece);
      } else if (count >= Limits.RECORD_BYTES_MAX) {
        throw new StreamError(
            422,
            "the line at byte "
                + span.position()
                + " is longer than 8 MiB, so it cannot be sent as a message");
      }
      count = (int) Math.min(available, Math.min(4L * count, Limits.RECORD_BYTES_MAX));
      memory.require(count);
    }
  }
}
