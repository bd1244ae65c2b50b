package io.oncefs.ops.gateway.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says that the current value of a {@link SeqRegister} is that of a producer's request. The value
 * is recorded before that request is appended, so it counts only if the append has succeeded.
 *
 * <pre>
 * attribute = number " " sequence " " previous " " millis "\n" producer "\n" before "\n" displaced
 * </pre>
 *
 * @param number the register's sequence number for the value
 * @param sequence the request's sequence number in the producer's writer
 * @param previous the sequence number that the request is to follow
 * @param millis when the value was recorded
 * @param before the last value that was stored before it; empty if there is none
 * @param displaced the greatest value of this producer's earlier requests that were to follow the
 *     same sequence number, and may still be in flight; empty if there is none
 */
record SeqReservation(
    long number,
    long sequence,
    long previous,
    long millis,
    String producer,
    String before,
    String displaced) {
  /** A gateway gives an append up long before this. */
  private static final long IN_FLIGHT_MILLIS = Duration.ofMinutes(2).toMillis();

  private static final Pattern TEXT =
      Pattern.compile(
          "(\\d{1,19}) (\\d{1,19}) (\\d{1,19}) (\\d{1,19})\n([^\n]+)\n([^\n]*)\n([^\n]*)");

  /** Returns null unless the attribute describes the value with this number. */
  static @Nullable SeqReservation of(byte @Nullable [] attribute, long number) {
    Matcher fields = TEXT.matcher(attribute == null ? "" : new String(attribute, UTF_8));
    return fields.matches() && fields.group(1).equals(Long.toString(number))
        ? new SeqReservation(
            number,
            Long.parseUnsignedLong(fields.group(2)),
            Long.parseUnsignedLong(fields.group(3)),
            Long.parseUnsignedLong(fields.group(4)),
            fields.group(5),
            fields.group(6),
            fields.group(7))
        : null;
  }

  byte[] toAttribute() {
    return String.join(
            "\n",
            number + " " + sequence + " " + previous + " " + millis,
            producer,
            before,
            displaced)
        .getBytes(UTF_8);
  }

  /**
   * Returns the greatest value that may be stored, given the reserved one and the producer's last
   * sequence.
   */
  String lastStored(String value, long producerSequence) {
    if (producerSequence == sequence) {
      return value;
    } else if (producerSequence == previous) {
      return before;
    }
    return max(producerSequence < sequence ? before : value, displaced);
  }

  boolean mayBeInFlight(long nowMillis) {
    return nowMillis - millis < IN_FLIGHT_MILLIS;
  }

  static String max(String one, String other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
