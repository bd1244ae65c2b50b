package io.oncefs.ops.bench;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Operations;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Schedule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Measures reads of one size at random offsets of a file. Each thread has its own channel. */
public final class RandomRead {
  private final Plan plan;
  private final List<Reader> readers = new ArrayList<>();

  /**
   * The parameters of the benchmark.
   *
   * @param size the size of one read in bytes, at most the file's length
   * @param refreshLengthEvery the number of reads after which a thread fetches the file's length
   *     again, as part of a read; 0 if the file does not grow
   */
  public record Plan(String path, int size, int threads, int refreshLengthEvery) {
    /** Returns the key that identifies the measurement in reports. */
    String key() {
      return "random-read " + size;
    }
  }

  private RandomRead(Plan plan) {
    this.plan = plan;
  }

  /** Runs the benchmark. */
  public static Figures run(OnceFs fs, Plan plan, Schedule times, Processes processes)
      throws IOException, InterruptedException {
    return new RandomRead(plan).run(fs, times, processes);
  }

  private Figures run(OnceFs fs, Schedule times, Processes processes)
      throws IOException, InterruptedException {
    try {
      for (int i = 0; i < plan.threads(); i++) {
        readers.add(new Reader(fs.channel(plan.path()), ByteBuffer.allocate(plan.size())));
      }
      for (Reader each : readers) {
        // Fetch the length now, so that the measured reads need not.
        each.refreshLength();
      }
      return Operations.run(
          plan.key(),
          plan.threads(),
          times,
          processes,
          (thread, random) -> readers.get(thread).read(random));
    } finally {
      for (Reader each : readers) {
        each.channel.close();
      }
    }
  }

  /** The state of one reading thread. */
  private final class Reader {
    private final SeekableByteChannel channel;
    private final ByteBuffer buffer;
    private long maxOffset;
    private long reads;

    Reader(SeekableByteChannel channel, ByteBuffer buffer) {
      this.channel = channel;
      this.buffer = buffer;
    }

    void refreshLength() throws IOException {
      maxOffset = channel.size() - plan.size();
      if (maxOffset < 0) {
        throw new IOException(plan.path() + " is shorter than a read of " + plan.size());
      }
    }

    void read(SplittableRandom random) throws IOException {
      reads++;
      if (plan.refreshLengthEvery() > 0 && reads % plan.refreshLengthEvery() == 0) {
        refreshLength();
      }
      channel.position(random.nextLong(maxOffset + 1));
      buffer.clear();
      while (buffer.hasRemaining()) {
        if (channel.read(buffer) < 0) {
          throw new IOException("the file ends before its length");
        }
      }
    }
  }
}
