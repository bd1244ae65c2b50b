package io.oncefs.ops.bench;

import io.oncefs.client.Appender;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Latencies;
import io.oncefs.ops.bench.measure.Operations;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.ops.bench.measure.Schedule;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Grows one file chunk by chunk, and measures open, stat, read and append at several sizes. None of
 * them should depend on the number of chunks.
 */
public final class LongFile {
  private static final int READ_BYTES = 4 << 10;
  private static final int SEQUENTIAL_READ_BYTES = 1 << 20;

  private static final String WRITER = "bench";

  /** Keeps the measured appends from growing the file noticeably. */
  private static final byte[] ONE_BYTE = new byte[1];

  private final OnceFs fs;
  private final Plan plan;
  private final Processes processes;
  private final Clock clock;

  /**
   * The parameters of the benchmark.
   *
   * @param chunkBytes the chunk size
   * @param times the duration of each measurement
   */
  public record Plan(String path, int chunkBytes, Schedule times) {}

  /** Creates the empty file. */
  public LongFile(OnceFs fs, Plan plan, Processes processes) throws IOException {
    this.fs = fs;
    this.plan = plan;
    this.processes = processes;
    this.clock = processes.clock();
    fs.create(plan.path(), new FileSettings(0, 0, plan.chunkBytes()));
  }

  /** Appends until the file has this many chunks, and reports the chunks created per second. */
  public Figures growTo(long chunks) throws IOException {
    // Two records exceed the chunk size, so every second append ends a chunk.
    byte[] record = new byte[plan.chunkBytes() / 2 + 1];
    Latencies latencies = new Latencies();
    Sample before = processes.sample();
    long first = fs.stat(plan.path()).chunks();
    long current = first;
    try (Appender appender = fs.appender(plan.path()).open()) {
      while (current < chunks) {
        long startNanos = clock.nanos();
        appender.append(record);
        latencies.add(clock.nanos() - startNanos);
        current = fs.stat(plan.path()).chunks();
      }
    }
    return Figures.ofOperations(
        key(chunks) + "grow", current - first, latencies, before, processes.sample());
  }

  private static String key(long chunks) {
    return "long " + chunks + " ";
  }

  /** Measures the file, which must have been grown to this many chunks. */
  public List<Figures> measure(long chunks) throws IOException, InterruptedException {
    String key = key(chunks);
    List<Figures> all = new ArrayList<>();
    all.add(repeat(key + "stat", () -> fs.stat(plan.path())));
    all.add(repeat(key + "open", this::readFirstByte));
    RandomRead.Plan randomReads = new RandomRead.Plan(plan.path(), READ_BYTES, 1, 0);
    Figures read = RandomRead.run(fs, randomReads, plan.times(), processes);
    all.add(read.withKey(key + read.key()));
    all.add(sequentialRead(key + "read"));
    try (Appender appender = fs.appender(plan.path()).open()) {
      all.add(repeat(key + "append 1", () -> appender.append(ONE_BYTE)));
    }
    all.add(repeat(key + "open-append", this::openAndAppend));
    return all;
  }

  /** An operation that is measured repeatedly. */
  private interface Step {
    void run() throws IOException;
  }

  private Figures repeat(String key, Step step) throws IOException, InterruptedException {
    return Operations.run(key, 1, plan.times(), processes, (thread, random) -> step.run());
  }

  private void readFirstByte() throws IOException {
    try (InputStream in = fs.open(plan.path())) {
      if (in.read() < 0) {
        throw new IOException(plan.path() + " is empty");
      }
    }
  }

  /** Uses a named writer, because each random-id writer would add a row to the writer table. */
  private void openAndAppend() throws IOException {
    try (Appender appender = fs.appender(plan.path()).writer(WRITER).open()) {
      appender.append(ONE_BYTE);
    }
  }

  private Figures sequentialRead(String key) throws IOException {
    byte[] buffer = new byte[SEQUENTIAL_READ_BYTES];
    readFor(plan.times().warmup().toNanos(), buffer);
    Sample before = processes.sample();
    long bytes = readFor(plan.times().measured().toNanos(), buffer);
    return Figures.ofBytes(key, bytes, before, processes.sample());
  }

  /** Reads sequentially for the given time, and restarts at the end of the file. */
  private long readFor(long nanos, byte[] buffer) throws IOException {
    long end = clock.nanos() + nanos;
    long bytes = 0;
    while (clock.nanos() - end < 0) {
      try (InputStream in = fs.open(plan.path())) {
        int count = in.read(buffer);
        while (count >= 0 && clock.nanos() - end < 0) {
          bytes += count;
          count = in.read(buffer);
        }
      }
    }
    return bytes;
  }
}
