package io.oncefs.wire;

import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Combines small messages that wait for the same stream, because gRPC's cost per message exceeds
 * that of their contents. Each end announces in the stream's headers whether it can read combined
 * messages.
 */
public final class MessageBatcher {
  public static final int MESSAGES_MAX = 256;

  /** Of one that waits for long, the bytes of all that came with it stay in memory. */
  public static final int BYTES_MAX = 32 << 10;

  /** For another end that has not spoken yet. */
  public static final MessageBatcher NOT_YET = new MessageBatcher(1);

  private static final Metadata.Key<String> MESSAGES =
      Metadata.Key.of("oncefs-messages-together", Metadata.ASCII_STRING_MARSHALLER);

  private final int messagesMax;

  private MessageBatcher(int messagesMax) {
    this.messagesMax = messagesMax;
  }

  /** The headers of an end that reads messages sent together. */
  public static Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(MESSAGES, String.valueOf(MESSAGES_MAX));
    return headers;
  }

  /** As the end reads it that sent these headers. */
  public static MessageBatcher asReadBy(Metadata headers) {
    return headers.containsKey(MESSAGES) ? new MessageBatcher(MESSAGES_MAX) : NOT_YET;
  }

  /** Whether a message with so many others in it is one that {@link #take} makes. */
  public static boolean mayBe(int others, int bytes) {
    return others == 0 || (others < MESSAGES_MAX && bytes <= 2 * BYTES_MAX);
  }

  /**
   * Takes the first that waits, and those behind it that fit.
   *
   * @param bytes of one that waits
   * @param taken what it is sent as; called once for each that is taken, in order
   * @param join makes one message of the first and the others
   */
  public <T, M> M take(
      Queue<T> waiting,
      ToIntFunction<T> bytes,
      Function<T, M> taken,
      BiFunction<M, List<M>, M> join) {
    long sum = bytes.applyAsInt(waiting.element());
    M first = taken.apply(waiting.remove());
    List<M> others = new ArrayList<>();
    for (T next = waiting.peek();
        next != null && others.size() < messagesMax - 1;
        next = waiting.peek()) {
      sum += bytes.applyAsInt(next);
      if (sum > BYTES_MAX) {
        break;
      }
      others.add(taken.apply(waiting.remove()));
    }
    return others.isEmpty() ? first : join.apply(first, others);
  }
}
