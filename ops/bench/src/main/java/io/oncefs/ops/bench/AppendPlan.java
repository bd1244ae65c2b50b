package io.oncefs.ops.bench;

import io.oncefs.ops.history.NumberedRecord;
import java.time.Duration;

/**
 * The parameters of one append benchmark.
 *
 * @param path the file, or the parent directory if there are several files
 * @param size the size of one append in bytes
 * @param outstanding the number of unacknowledged appends across all writers
 * @param writers the number of writers per file
 * @param named whether the writers have names instead of random ids
 * @param chunkBytes the chunk size, or 0 for the cluster's default
 */
public record AppendPlan(
    String path,
    int size,
    int outstanding,
    int files,
    int writers,
    boolean named,
    long chunkBytes,
    Duration warmup,
    Duration measured) {

  /** Returns a plan for one random-id writer and one file. */
  public static AppendPlan toOneFile(
      String path, int size, int outstanding, Duration warmup, Duration measured) {
    return new AppendPlan(path, size, outstanding, 1, 1, false, 0, warmup, measured);
  }

  /** Returns the key that identifies the measurement in reports. */
  public String key() {
    return workload()
        + (files == 1 ? "" : " files " + files)
        + (writers == 1 ? "" : " writers " + writers)
        + (named ? " named" : "")
        + (chunkBytes == 0 ? "" : " chunk " + chunkBytes);
  }

  /** Returns the part of the key that does not depend on the files and writers. */
  String workload() {
    return "append " + size + " x" + outstanding;
  }

  int appenders() {
    return files * writers;
  }

  /** Returns an appender's file. Appenders are assigned to files round-robin. */
  String fileOf(int appender) {
    return files == 1 ? path : path + "/" + appender % files;
  }

  /** Returns an appender's writer name, which is unique within its file. */
  String nameOf(int appender) {
    return "bench-" + appender / files;
  }

  /** Returns the payload of every append. */
  byte[] record() {
    return new NumberedRecord(0, 1, Math.max(size, NumberedRecord.SIZE_MIN)).bytes();
  }

  /** Whether appends that cross a chunk boundary are reported separately. */
  boolean measuresRollover() {
    return chunkBytes > 0 && files == 1;
  }
}
