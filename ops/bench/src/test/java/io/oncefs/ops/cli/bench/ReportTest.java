package io.oncefs.ops.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Latencies;
import io.oncefs.ops.bench.measure.Sample;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class ReportTest {
  private static final Sample BEFORE = new Sample(0, Map.of("client", 1.0), 1, 0, 0);

  /** One second later, after 2 seconds of CPU time and 512 flushes. */
  private static final Sample AFTER = new Sample(1_000_000_000, Map.of("client", 3.0), 3, 0, 512);

  @Command(name = "bench")
  static final class Bench {
    @Mixin Report report = new Report();
  }

  /** Returns the columns of the CPU time and of the flushes that a report prints. */
  private static List<String> costs(Figures figures) throws IOException {
    Bench bench = new Bench();
    StringWriter out = new StringWriter();
    new CommandLine(bench).setOut(new PrintWriter(out)).parseArgs("-o", "plain");
    bench.report.add(figures);
    bench.report.print();
    return List.of(out.toString().split("\t", -1)).subList(6, 8);
  }

  @Test
  void printsTheCostsPerUnitOfCountedWork() throws IOException {
    Latencies latencies = new Latencies();
    latencies.add(1_000);
    latencies.add(1_000);
    assertEquals(
        List.of("2000.0", "0.51"),
        costs(Figures.ofOperations("k", 1_000, latencies, BEFORE, AFTER)));
    assertEquals(List.of("2.0", "0.5"), costs(Figures.ofBytes("k", 1L << 30, BEFORE, AFTER)));
    assertEquals(
        List.of("1000000.0", "256.0"), costs(Figures.ofLatency("k", latencies, BEFORE, AFTER)));
  }

  @Test
  void printsNoCostsPerUnitForARatioAPauseOrAnAmount() throws IOException {
    List<String> none = List.of("", "");
    assertEquals(none, costs(Figures.ofRatio("k", 0.98, BEFORE, AFTER, Map.of())));
    assertEquals(none, costs(Figures.ofPause("k", 76, BEFORE, AFTER, Map.of())));
    assertEquals(
        none, costs(Figures.ofAmount("k", 315, Figures.MEBIBYTES, BEFORE, AFTER, Map.of())));
  }
}
