package io.oncefs.ops.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The result of a chaos run.
 *
 * @param skipped faults that were not tried, and why
 * @param acknowledged appends
 * @param reads of files, each compared with what the file holds in the end
 * @param anomalies what breaks the promise
 * @param errors what clients were told that they should not have been
 * @param chunks of all files
 * @param incomplete of those, chunks with fewer replicas than they should have
 * @param lost replicas on servers whose disk was damaged that cannot be read, and say so
 * @param repair how long the check waited until every chunk had all its replicas, or gave up
 */
public record ChaosResult(
    List<Episode> episodes,
    Map<String, String> skipped,
    long acknowledged,
    long reads,
    List<String> anomalies,
    List<String> errors,
    long chunks,
    long incomplete,
    long lost,
    Duration repair,
    Duration took) {
  public ChaosResult {
    episodes = List.copyOf(episodes);
    anomalies = List.copyOf(anomalies);
    errors = List.copyOf(errors);
  }

  /** In one word. */
  public enum Verdict {
    /** Nothing was found, and everything came back each time. */
    PASS,
    FAIL,
    /** No fault could be done, so nothing is proven. */
    SKIPPED
  }

  /** What they come to. */
  public Verdict verdict() {
    if (!anomalies.isEmpty() || !errors.isEmpty() || failures() > 0) {
      return Verdict.FAIL;
    }
    return episodes.isEmpty() ? Verdict.SKIPPED : Verdict.PASS;
  }

  long failures() {
    return episodes.stream().filter(each -> each.failure() != null).count();
  }

  /** In one line. */
  public String inOneLine() {
    return verdict()
        + ": "
        + episodes.size()
        + " faults, "
        + acknowledged
        + " appends acknowledged, "
        + reads
        + " reads, "
        + anomalies.size()
        + " anomalies, "
        + errors.size()
        + " client errors, "
        + failures()
        + " faults not recovered from, "
        + skipped.size()
        + " skipped, "
        + took.toSeconds()
        + " s";
  }
}
