package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.SharedWriter;
import io.oncefs.runtime.Entropy;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps one user's last Stream-Seq of one file. The value does not fit into an idempotency record,
 * so it is first stored in an attribute, under a new sequence number. The append with that number
 * then makes it the current value, atomically with its bytes.
 *
 * <p>A sequence number is a counter followed by random bits, so competing gateways use different
 * attributes.
 */
final class SeqRegister {
  private static final int RANDOM_BITS = 24;
  private static final int ATTEMPTS_MAX = 20;
  private static final long LOCK_SECONDS = 10;

  /** Failed attempts leave attributes behind, and a file can have only 64. */
  private static final int CANDIDATES_MAX = 16;

  private final SharedWriter writer;
  private final Entropy entropy;
  private final ReentrantLock lock = new ReentrantLock(true);

  SeqRegister(SharedWriter writer, Entropy entropy) {
    this.writer = writer;
    this.entropy = entropy;
  }

  /** Appends bytes if the value is above the last one, and returns the position after them. */
  long append(StreamFile stream, String seq, byte[] bytes) throws IOException {
    return set(stream, seq, "", bytes);
  }

  /** Records the value of a producer's request. The same request may do so again. */
  void reserve(StreamFile stream, String seq, Producer producer) throws IOException {
    long unused = set(stream, seq, producer.sequence() + " " + producer.id(), new byte[0]);
  }

  private long set(StreamFile stream, String seq, String request, byte[] bytes) throws IOException {
    acquireLock();
    try {
      String prefix =
          StreamConfig.PREFIX
              + "seq."
              + (stream.caller().secure() ? stream.caller().user() : "")
              + "/";
      byte[] value = (seq + "\n" + request).getBytes(UTF_8);
      for (int i = 0; i < ATTEMPTS_MAX; i++) {
        long last = writer.lastSequence();
        Map<String, byte[]> attributes = stream.fs().attributes(stream.path());
        // If a competitor has removed it, the append below conflicts.
        byte[] current = attributes.get(prefix + last);
        if (!request.isEmpty() && Arrays.equals(current, value)) {
          return -1;
        } else if (current != null
            && seq.compareTo(new String(current, UTF_8).split("\n", -1)[0]) <= 0) {
          throw StreamError.conflict(
              "Stream-Seq must be greater than the last one, compared byte by byte");
        }
        removeOld(stream, attributes.keySet(), prefix, last);
        long next = ((last >> RANDOM_BITS) + 1) << RANDOM_BITS | entropy.nextInt(1 << RANDOM_BITS);
        stream.fs().setAttribute(stream.path(), prefix + next, value);
        SharedWriter.Result result = writer.appendAfter(last, next, bytes);
        if (result.offset() >= 0) {
          return result.offset() + bytes.length;
        } else if (result.outcome() == SharedWriter.Outcome.SUPERSEDED) {
          throw StreamError.unavailable("the body may or may not have been appended");
        }
      }
      throw StreamError.unavailable("too many requests with Stream-Seq compete for this stream");
    } finally {
      lock.unlock();
    }
  }

  private void acquireLock() throws StreamError {
    try {
      if (lock.tryLock(LOCK_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    throw StreamError.unavailable("earlier requests with Stream-Seq are still in progress");
  }

  /** Removes the values that can no longer become the current one. */
  private static void removeOld(StreamFile stream, Set<String> attributes, String prefix, long last)
      throws IOException {
    List<Long> others =
        attributes.stream()
            .filter(name -> name.startsWith(prefix))
            .map(name -> name.substring(prefix.length()))
            .filter(number -> number.matches("[0-9]{1,18}"))
            .map(Long::valueOf)
            .filter(number -> number != last)
            .toList();
    for (long each : others) {
      if (each >> RANDOM_BITS <= last >> RANDOM_BITS || others.size() > CANDIDATES_MAX) {
        stream.fs().removeAttribute(stream.path(), prefix + each);
      }
    }
  }
}
