package io.oncefs.ops.cli.chunk;

import io.oncefs.ops.cli.chunk.ChunkFindings.Trouble;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.text.Counted;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fsck}: holds what the masters say against what every server has. */
@Command(
    name = "fsck",
    mixinStandardHelpOptions = true,
    description =
        "Verifies the replicas of all sealed chunks under a path. Each replica is read and compared"
            + " with the masters' records. A shared chunk is read once. Open chunks are counted but"
            + " skipped. Exits with 10 if there is a problem, or with --repair if one remains.",
    footer = {"oncefs fsck /", "oncefs fsck --repair /logs"})
public final class FsckCommand implements Callable<Integer> {
  private static final int SECONDS_MAX = 604_800;

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Option(
      names = "--repair",
      description = "Replace bad replicas, and wait until every chunk is fully replicated.")
  private boolean repair;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "How long to wait for repairs. Default: ${DEFAULT-VALUE}.")
  private int seconds = 120;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "A file or directory.")
  private String path = "/";

  @Override
  public Integer call() throws Exception {
    RangeCheck.check("--timeout", seconds, 0, SECONDS_MAX);
    ChunkFindings findings;
    try (ChunkInspector inquiry = cluster.inquireOfReplicas()) {
      TreeCheck check = new TreeCheck(inquiry, repair);
      check.run(path);
      findings = check.findings();
      if (repair && !findings.troubles().isEmpty()) {
        awaitRepair(check);
      }
      say(check);
    } catch (ChunkInspector.Failed failed) {
      throw InspectionErrors.failed(failed);
    }
    options.output().print(findings.grid());
    boolean whole = findings.troubles().isEmpty();
    if (!whole && !repair) {
      options.say("to repair it: oncefs fsck --repair " + ShellQuote.of(path));
    }
    return (whole ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }

  private void say(TreeCheck check) {
    ChunkFindings findings = check.findings();
    int problems = findings.grid().rows().size();
    options.say(
        Counted.of(check.files(), "file")
            + ", "
            + Counted.of(findings.sealed(), "sealed chunk")
            + ", "
            + Counted.of(findings.replicas(), "replica")
            + " read, "
            + Counted.of(findings.open(), "open chunk")
            + " skipped, "
            + Counted.of(problems, "problem")
            + (repair && problems > 0
                ? ", "
                    + Counted.of(
                        findings.troubles().stream().map(Trouble::chunk).distinct().count(),
                        "chunk")
                    + " left"
                : ""));
    if (check.passedOver() > 0) {
      options.say(
          Counted.of(check.passedOver(), "directory was", "directories were")
              + " deleted or moved during the check; the contents may not have been checked");
    }
  }

  /** The leading master replaces what was reported and what is too few; this only looks on. */
  private void awaitRepair(TreeCheck check) throws InterruptedException {
    List<Trouble> troubles = check.findings().troubles();
    try {
      Await.until(
          "every chunk to be fully replicated",
          Duration.ofSeconds(seconds),
          () -> {
            for (Trouble each : List.copyOf(troubles)) {
              if (check.isMended(each)) {
                troubles.remove(each);
              }
            }
            return troubles.isEmpty();
          });
    } catch (Await.TookTooLong late) {
      options.say(String.valueOf(late.getMessage()) + "; see oncefs cluster health");
    }
  }
}
