package io.oncefs.ops.bench;

import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Operations;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * What this machine allows without a file system on top: rounds in which three {@link BareReplica}s
 * get the same bytes and all answer. Measured beside a workload, it tells a slow machine from slow
 * code.
 */
public final class Machine {
  /** No disk; then the bytes of 1, 16 and 256 appends of 1 KiB, and those of a bulk write. */
  public static final List<Round> ROUNDS =
      List.of(
          new Round(Disk.NONE, 1 << 10),
          new Round(Disk.OVERWRITE, 4 << 10),
          new Round(Disk.OVERWRITE, 16 << 10),
          new Round(Disk.OVERWRITE, 256 << 10),
          new Round(Disk.GROW, 256 << 10),
          new Round(Disk.GROW, 4 << 20));

  private Machine() {}

  /** What a replica does with the bytes. */
  public enum Disk {
    NONE,
    /** Blocks that were written before, as in a journal. */
    OVERWRITE,
    /** New blocks, which all that is to stay needs sooner or later. */
    GROW
  }

  /**
   * One kind of round.
   *
   * @param bytes for each replica; whole blocks of 4 KiB if they go to the disk
   */
  public record Round(Disk disk, int bytes) {
    public String key() {
      return "machine " + disk.name().toLowerCase(Locale.ROOT) + " " + bytes;
    }
  }

  /**
   * Makes one round after the other.
   *
   * @param directory on the disk to be measured, with up to 3 GiB free; nothing is left in it
   * @throws IOException with what each replica has failed with as suppressed
   */
  public static Figures run(Path directory, Round round, Schedule times, Processes processes)
      throws IOException, InterruptedException {
    try (BareReplica first = new BareReplica(directory, round);
        BareReplica second = new BareReplica(directory, round);
        BareReplica third = new BareReplica(directory, round)) {
      List<BareReplica> all = List.of(first, second, third);
      // Waits until their files are made.
      askAll(all);
      return Operations.run(round.key(), 1, times, processes, (thread, random) -> askAll(all));
    }
  }

  private static void askAll(List<BareReplica> replicas) throws IOException {
    for (BareReplica each : replicas) {
      each.ask();
    }
    for (BareReplica each : replicas) {
      each.awaitAnswer();
    }
  }
}
