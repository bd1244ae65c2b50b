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
 * Measures the hardware without OnceFS. In each round, three {@link BareReplica}s receive the same
 * bytes and reply. Running it next to a benchmark distinguishes a slow machine from slow code.
 */
public final class Machine {
  /**
   * A round without disk writes, then rounds as large as 1, 16 and 256 appends of 1 KiB, then bulk
   * writes.
   */
  public static final List<Round> ROUNDS =
      List.of(
          new Round(Disk.NONE, 1 << 10),
          new Round(Disk.OVERWRITE, 4 << 10),
          new Round(Disk.OVERWRITE, 16 << 10),
          new Round(Disk.OVERWRITE, 256 << 10),
          new Round(Disk.GROW, 256 << 10),
          new Round(Disk.GROW, 4 << 20));

  private Machine() {}

  /** How a replica stores the bytes. */
  public enum Disk {
    NONE,
    /** Overwrites allocated blocks, as a journal does. */
    OVERWRITE,
    /** Allocates new blocks, as all permanent data eventually must. */
    GROW
  }

  /**
   * One kind of round.
   *
   * @param bytes the bytes sent to each replica; a multiple of 4 KiB if they are written to disk
   */
  public record Round(Disk disk, int bytes) {
    public String key() {
      return "machine " + disk.name().toLowerCase(Locale.ROOT) + " " + bytes;
    }
  }

  /**
   * Measures consecutive rounds.
   *
   * @param directory a directory on the disk to measure, with 3 GiB free; nothing is left in it
   * @throws IOException with each replica's failure as a suppressed exception
   */
  public static Figures run(Path directory, Round round, Schedule times, Processes processes)
      throws IOException, InterruptedException {
    try (BareReplica first = new BareReplica(directory, round);
        BareReplica second = new BareReplica(directory, round);
        BareReplica third = new BareReplica(directory, round)) {
      List<BareReplica> all = List.of(first, second, third);
      // Waits until the replicas have created their files.
      roundTrip(all);
      return Operations.run(round.key(), 1, times, processes, (thread, random) -> roundTrip(all));
    }
  }

  private static void roundTrip(List<BareReplica> replicas) throws IOException {
    for (BareReplica each : replicas) {
      each.send();
    }
    for (BareReplica each : replicas) {
      each.awaitReply();
    }
  }
}
