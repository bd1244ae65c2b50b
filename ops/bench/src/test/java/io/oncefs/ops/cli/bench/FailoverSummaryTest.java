package io.oncefs.ops.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.bench.Failover;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.history.Anomaly;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailoverSummaryTest {
  private final FailoverSummary summary = new FailoverSummary();

  private static Failover.Result result(double millis, Anomaly... anomalies) {
    Map<String, Object> notes = Map.of(Failover.METADATA_MILLIS, 7L, Failover.BASELINE_MILLIS, 5L);
    return new Failover.Result(
        new Figures("k", millis, "ms", 1, Map.of(), 0, Map.of(), 0, 0, 0, notes, Map.of()),
        List.of(anomalies));
  }

  @Test
  void listsAllResultsAndTheirMedian() {
    assertEquals(List.of("leader: 30 ms"), summary.add("leader", result(30)));
    summary.add("leader", result(10));
    summary.add("leader", result(20));
    assertEquals(
        List.of(
            "leader: appends 10 20 30 ms, median 20; before the fault 5 5 5 ms, median 5;"
                + " metadata 7 7 7 ms, median 7"),
        summary.lines());
    assertEquals(ExitCode.OK, summary.exitCode());
  }

  @Test
  void reportsALostRecordAndFailsDespiteLaterSuccesses() {
    Anomaly lost = new Anomaly(Anomaly.Kind.LOST, "record 5");
    assertEquals(
        List.of("replica: 10 ms", "LOST: record 5"), summary.add("replica", result(10, lost)));
    summary.add("replica", result(10));
    assertEquals(ExitCode.FAILED, summary.exitCode());
  }
}
