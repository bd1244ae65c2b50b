package io.oncefs.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class MessageBatcherTest {
  /** Each message is represented by its size, and a combined message by the list of sizes. */
  private static List<Integer> take(Queue<Integer> waiting) {
    return MessageBatcher.forPeer(MessageBatcher.headers())
        .take(
            waiting,
            Integer::intValue,
            List::of,
            (first, others) -> {
              List<Integer> all = new ArrayList<>(first);
              others.forEach(all::addAll);
              return all;
            });
  }

  @Test
  void combinesSmallMessagesInOrder() {
    Queue<Integer> waiting = new ArrayDeque<>(List.of(3, 1, 2));
    assertEquals(List.of(3, 1, 2), take(waiting));
    assertEquals(0, waiting.size());
  }

  @Test
  void limitsTheBytesOfACombinedMessage() {
    int half = MessageBatcher.BYTES_MAX / 2;
    Queue<Integer> waiting = new ArrayDeque<>(List.of(half, half, 1, 5 * half, 1));
    assertEquals(List.of(half, half), take(waiting));
    assertEquals(List.of(1), take(waiting));
    assertEquals(List.of(5 * half), take(waiting));
    assertEquals(List.of(1), take(waiting));
  }

  @Test
  void limitsTheNumberOfCombinedMessages() {
    Queue<Integer> waiting =
        new ArrayDeque<>(Collections.nCopies(MessageBatcher.MESSAGES_MAX + 1, 1));
    assertEquals(MessageBatcher.MESSAGES_MAX, take(waiting).size());
    assertEquals(1, waiting.size());
  }
}
