package io.oncefs.ops.gateway.stream;

import io.oncefs.client.ClusterTime;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.runtime.Clock;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Pairs a gateway's date with the cluster time at one moment. It shows later how far the date has
 * run ahead of the cluster time, so that a clock that jumps does not end a stream's time to live.
 *
 * <pre>
 * attribute = wall-millis " " cluster-millis " " cluster-id
 * </pre>
 */
record ClockAnchor(long wallMillis, ClusterTime time) {
  static final String ATTRIBUTE = StreamConfig.PREFIX + "clock";

  private static final Pattern FORMAT = Pattern.compile("([0-9]{1,15}) ([0-9]{1,15}) (\\S+)");

  /** Returns the present moment. */
  static ClockAnchor now(OnceFs fs, Clock clock) throws OnceFsException {
    ClusterTime time = fs.clusterTime();
    return new ClockAnchor(clock.wallMillis(), time);
  }

  /** Returns null if the attribute is missing or malformed. */
  static @Nullable ClockAnchor of(Map<String, byte[]> attributes) {
    Matcher fields = FORMAT.matcher(Objects.toString(StreamConfig.text(attributes, ATTRIBUTE), ""));
    return fields.matches()
        ? new ClockAnchor(
            Long.parseLong(fields.group(1)),
            new ClusterTime(fields.group(3), Long.parseLong(fields.group(2))))
        : null;
  }

  byte[] encode() {
    return (wallMillis + " " + time.millis() + " " + time.cluster())
        .getBytes(StandardCharsets.UTF_8);
  }

  boolean isComparableTo(ClockAnchor other) {
    return time.cluster().equals(other.time.cluster());
  }

  /** Returns how much more the date has advanced since an earlier moment than the cluster time. */
  long leadMillisSince(ClockAnchor earlier) {
    long lead = (wallMillis - earlier.wallMillis) - (time.millis() - earlier.time.millis());
    return isComparableTo(earlier) ? Math.max(0, lead) : 0;
  }
}
