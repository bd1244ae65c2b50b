package io.oncefs.ops.cli.bench;

import io.oncefs.common.Limits;
import io.oncefs.ops.bench.AppendPlan;
import io.oncefs.ops.bench.measure.Schedule;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.history.NumberedRecord;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code bench append}. Each combination of their values is one run. */
final class AppendOptions {
  private static final int APPENDERS_MAX = 10_000;
  private static final int OUTSTANDING_MAX = 4_096;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      split = ",",
      defaultValue = "1024",
      description = "Size of each append. Default: ${DEFAULT-VALUE}.")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--outstanding",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,16,256",
      description =
          "Unacknowledged appends across all writers, 1 to "
              + OUTSTANDING_MAX
              + ". Default: ${DEFAULT-VALUE}.")
  private List<Integer> outstanding = List.of();

  @Option(
      names = "--files",
      paramLabel = "N",
      split = ",",
      defaultValue = "1",
      description =
          "Number of files to append to, 1 to " + APPENDERS_MAX + ". Default: ${DEFAULT-VALUE}.")
  private List<Integer> files = List.of();

  @Option(
      names = "--writers",
      paramLabel = "N",
      split = ",",
      defaultValue = "1",
      description =
          "Writers per file; at most "
              + APPENDERS_MAX
              + " across all files. Default: ${DEFAULT-VALUE}.")
  private List<Integer> writers = List.of();

  @Option(
      names = "--named",
      description = "Use named writers, which never expire, instead of random ids.")
  private boolean named;

  @Option(
      names = "--chunk-bytes",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Chunk size. With one file, a second row shows the latency of the appends that reached"
              + " the end of a chunk. Default: the cluster's chunk size.")
  private long chunkBytes;

  void check() throws CommandFailure {
    RangeCheck.check("--size", sizes, NumberedRecord.SIZE_MIN, Limits.RECORD_BYTES_MAX);
    RangeCheck.check("--outstanding", outstanding, 1, OUTSTANDING_MAX);
    RangeCheck.check("--files", files, 1, APPENDERS_MAX);
    RangeCheck.check("--writers", writers, 1, APPENDERS_MAX);
    for (int fileCount : files) {
      for (int each : writers) {
        RangeCheck.check("--files times --writers", (long) fileCount * each, 1, APPENDERS_MAX);
      }
    }
    if (chunkBytes != 0) {
      checkChunks();
    }
  }

  private void checkChunks() throws CommandFailure {
    RangeCheck.check("--chunk-bytes", chunkBytes, Limits.CHUNK_BYTES_MIN, Limits.CHUNK_BYTES_MAX);
    for (int each : sizes) {
      if (each > chunkBytes) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "an append of " + each + " bytes does not fit --chunk-bytes " + chunkBytes);
      }
    }
  }

  boolean hasChunkBytes() {
    return chunkBytes != 0;
  }

  /** Whether every run uses a single file. */
  boolean isOneFile() {
    return files.stream().allMatch(each -> each == 1);
  }

  /** Returns one plan for each combination. */
  List<AppendPlan> plans(String path, Schedule schedule) {
    List<AppendPlan> plans = new ArrayList<>();
    for (int fileCount : files) {
      for (int writerCount : writers) {
        for (int size : sizes) {
          for (int each : outstanding) {
            plans.add(
                new AppendPlan(
                    path + "-" + plans.size(),
                    size,
                    each,
                    fileCount,
                    writerCount,
                    named,
                    chunkBytes,
                    schedule.warmup(),
                    schedule.measured()));
          }
        }
      }
    }
    return plans;
  }
}
