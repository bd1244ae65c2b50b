package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * The producer headers of a request. The epoch and the sequence together are the sequence number of
 * a named writer, so all records of an older epoch have lower numbers.
 */
public record Producer(String id, long epoch, long seq) {
  public static final String ID = "Producer-Id";
  public static final String EPOCH = "Producer-Epoch";
  public static final String SEQ = "Producer-Seq";

  private static final int SEQ_BITS = 31;
  private static final int ID_BYTES_MAX = 128;

  /** Parses the headers. Returns null if there are none. */
  public static @Nullable Producer parse(
      @Nullable String id, @Nullable String epoch, @Nullable String seq) throws StreamError {
    if (id == null && epoch == null && seq == null) {
      return null;
    } else if (id == null || epoch == null || seq == null) {
      throw StreamError.badRequest("send " + ID + ", " + EPOCH + " and " + SEQ + " together");
    } else if (!id.matches("\\P{Cc}+") || id.getBytes(UTF_8).length > ID_BYTES_MAX) {
      throw StreamError.badRequest(
          ID + " must have 1 to " + ID_BYTES_MAX + " bytes, and no control characters");
    }
    return new Producer(id, number(EPOCH, epoch), number(SEQ, seq));
  }

  private static long number(String header, String text) throws StreamError {
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw StreamError.badRequest(header + " must be an integer from 0 to " + Integer.MAX_VALUE);
    }
    return Long.parseLong(text);
  }

  /**
   * Returns the name of a producer's writer. The prefix keeps it apart from those of other
   * programs.
   */
  static String writerOf(String id) {
    return "producer:" + id;
  }

  /** Returns the writer's sequence number, which is never 0. */
  long sequence() {
    return (epoch << SEQ_BITS | seq) + 1;
  }

  /** Returns this producer as it was when it stored a sequence number. */
  Producer at(long sequence) {
    return new Producer(id, (sequence - 1) >> SEQ_BITS, (sequence - 1) & Integer.MAX_VALUE);
  }

  /** Whether this is the next request after the writer's last sequence number. */
  boolean follows(long last) {
    return seq == 0 ? last < sequence() : last == sequence() - 1;
  }

  /** Returns the producer's latest stored request, if that is of this epoch. */
  Producer unlessFenced(long last) throws StreamError {
    Producer latest = at(last);
    if (latest.epoch > epoch) {
      throw new StreamError(403, "the producer has moved on to epoch " + latest.epoch)
          .with(EPOCH, latest.epoch);
    }
    return latest;
  }

  /** Refuses this request because an earlier one is missing. */
  StreamError gapAfter(long last) {
    if (last > 0 && at(last).epoch < epoch) {
      return StreamError.badRequest("a new epoch must begin with " + SEQ + " 0");
    }
    long expected = last == 0 ? 0 : at(last).seq + 1;
    return StreamError.conflict("the producer's next sequence is " + expected)
        .with("Producer-Expected-Seq", expected)
        .with("Producer-Received-Seq", seq);
  }
}
