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

  /** Kept small, because one slow call keeps its whole combined message in memory. */
  public static final int BYTES_MAX = 32 << 10;

  /** Sends each message alone, for a peer that has not announced support. */
  public static final MessageBatcher UNBATCHED = new MessageBatcher(1);

  private static final Metadata.Key<String> MESSAGES =
      Metadata.Key.of("oncefs-messages-together", Metadata.ASCII_STRING_MARSHALLER);

  private final int messagesMax;

  private MessageBatcher(int messagesMax) {
    this.messagesMax = messagesMax;
  }

  /** Returns the headers that announce support for combined messages. */
  public static Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(MESSAGES, String.valueOf(MESSAGES_MAX));
    return headers;
  }

  /** Returns the batcher for a peer that sent these headers. */
  public static MessageBatcher forPeer(Metadata headers) {
    return headers.containsKey(MESSAGES) ? new MessageBatcher(MESSAGES_MAX) : UNBATCHED;
  }

  /**
   * Whether a received message with this many others in it is within the limits of {@link #take}.
   */
  public static boolean isWithinLimits(int others, int bytes) {
    return others == 0 || (others < MESSAGES_MAX && bytes <= 2 * BYTES_MAX);
  }

  /**
   * Removes the first waiting item and the following ones that fit, and returns them as one
   * message.
   *
   * @param bytes returns the size of an item
   * @param toMessage converts an item. It is called once for each removed item, in order.
   * @param join combines the first message with the others
   */
  public <T, M> M take(
      Queue<T> waiting,
      ToIntFunction<T> bytes,
      Function<T, M> toMessage,
      BiFunction<M, List<M>, M> join) {
    long sum = bytes.applyAsInt(waiting.element());
    M first = toMessage.apply(waiting.remove());
    List<M> others = new ArrayList<>();
    for (T next = waiting.peek();
        next != null && others.size() < messagesMax - 1;
        next = waiting.peek()) {
      sum += bytes.applyAsInt(next);
      if (sum > BYTES_MAX) {
        break;
      }
      others.add(toMessage.apply(waiting.remove()));
    }
    return others.isEmpty() ? first : join.apply(first, others);
  }
}
