package io.oncefs.peers.worker;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs one consumer that transforms a backlog of records, and commits its output with its position.
 * Each slice starts at the first record, and counts the records that were committed.
 */
public final class Pipelines {
  /** A slice ends early if it reaches the end of these. */
  public static final int INPUT_RECORDS = 100_000;

  private Pipelines() {}

  /** A consumer whose input has {@link #INPUT_RECORDS} values of {@link Work#RECORD_BYTES}. */
  public interface Pipeline {
    void rewind() throws Exception;

    /** Polls once, commits the {@linkplain #transform transformed} records, and counts them. */
    int copyBatch() throws Exception;

    /** Deletes the input and the output, and returns how many records the output had. */
    long delete() throws Exception;
  }

  /** Returns the most records that one commit may cover. */
  public static int batchRecords(Work work) {
    return work == Work.CONSUME_100 ? 100 : work == Work.CONSUME_500 ? 500 : 4_000;
  }

  public static byte[] transform(byte[] value) {
    byte[] inverted = new byte[value.length];
    for (int i = 0; i < value.length; i++) {
      inverted[i] = (byte) ~value[i];
    }
    return inverted;
  }

  public static Workload workload(Pipeline pipeline) {
    AtomicLong total = new AtomicLong();
    return new Workload(
        pipeline::rewind,
        time -> {
          long start = System.nanoTime();
          long copied = 0;
          do {
            copied += pipeline.copyBatch();
          } while (copied < INPUT_RECORDS && System.nanoTime() - start < time.toNanos());
          total.addAndGet(copied);
          return Slice.since(start, copied);
        },
        () -> Work.check("the number of records in the output", total.get(), pipeline.delete()));
  }
}
