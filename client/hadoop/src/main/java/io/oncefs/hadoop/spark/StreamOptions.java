package io.oncefs.hadoop.spark;

import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.RecordFormat;
import io.oncefs.client.RecordInput;
import io.oncefs.hadoop.BasicOnceFsFileSystem;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options of a stream. ops/docs/hadoop.md describes them.
 *
 * @param path the input, as a Hadoop path
 */
record StreamOptions(
    String path,
    RecordFormat format,
    int maxRecordBytes,
    long maxBytesPerTrigger,
    long maxRecordsPerTrigger,
    boolean startAtEnd,
    boolean failOnDataLoss)
    implements Serializable {
  private static final int POLL_BYTES = 1 << 20;

  /**
   * Parses the options.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  static StreamOptions of(CaseInsensitiveStringMap options) {
    String path = options.getOrDefault("path", "");
    if (path.isEmpty()) {
      throw new IllegalArgumentException(
          "give the source one path, as in load(\"oncefs://CLUSTER/logs\")");
    }
    return new StreamOptions(
        path,
        RecordFormat.named(options.getOrDefault("recordFormat", "lines")),
        (int) number(options, "maxRecordBytes", 8 << 20, ConsumerOptions.BYTES_MAX),
        number(options, "maxBytesPerTrigger", Long.MAX_VALUE, Long.MAX_VALUE),
        number(options, "maxRecordsPerTrigger", Long.MAX_VALUE, Long.MAX_VALUE),
        !isFirst(options, "startingOffsets", "earliest", "latest"),
        isFirst(options, "failOnDataLoss", "true", "false"));
  }

  private static long number(CaseInsensitiveStringMap options, String key, long absent, long max) {
    String text = options.getOrDefault(key, Long.toString(absent));
    String rule = key + " must be a whole number between 1 and " + max + "; got '" + text + "'";
    try {
      long value = Long.parseLong(text);
      if (value >= 1 && value <= max) {
        return value;
      }
    } catch (NumberFormatException malformed) {
      throw new IllegalArgumentException(rule, malformed);
    }
    throw new IllegalArgumentException(rule);
  }

  /** Returns whether an option has the first of its two values, which is its default. */
  private static boolean isFirst(
      CaseInsensitiveStringMap options, String key, String first, String second) {
    String text = options.getOrDefault(key, first).toLowerCase(Locale.ROOT);
    if (!List.of(first, second).contains(text)) {
      throw new IllegalArgumentException(
          key + " must be " + first + " or " + second + "; got '" + text + "'");
    }
    return text.equals(first);
  }

  /** Returns the input's file system, which the caller must keep while it reads. */
  BasicOnceFsFileSystem fileSystem(Configuration conf) throws IOException {
    FileSystem found = new Path(path).getFileSystem(conf);
    if (found instanceof BasicOnceFsFileSystem own) {
      return own;
    }
    throw new IOException(path + " is not in OnceFS; write it as oncefs://CLUSTER/PATH");
  }

  RecordInput open(BasicOnceFsFileSystem fs) throws IOException {
    return fs.records(
        new Path(path),
        ConsumerOptions.DEFAULT
            .format(format)
            .maxRecordBytes(maxRecordBytes)
            .maxPollBytes(POLL_BYTES)
            .startAtEnd(startAtEnd)
            .skipLost(!failOnDataLoss));
  }
}
