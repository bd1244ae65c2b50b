package io.oncefs.hadoop.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.RecordInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Keeps the start of a stream in its checkpoint. Spark stores only the ends of batches, and asks
 * for the start again when it repeats the first one.
 */
final class InitialOffset {
  private InitialOffset() {}

  static StreamOffset getOrCreate(String directory, Configuration conf, RecordInput input)
      throws IOException {
    Path file = new Path(directory, "initial-offset");
    FileSystem fs = file.getFileSystem(conf);
    if (!fs.exists(file)) {
      byte[] json = new StreamOffset(input.start(), List.of()).json().getBytes(UTF_8);
      Path temporary = new Path(directory, ".initial-offset.tmp");
      try (OutputStream out = fs.create(temporary, true)) {
        out.write(json);
      }
      if (!fs.rename(temporary, file) && !fs.exists(file)) {
        throw new IOException("cannot rename " + temporary + " to " + file);
      }
    }
    try (InputStream in = fs.open(file)) {
      return StreamOffset.parse(new String(in.readAllBytes(), UTF_8));
    }
  }
}
