package io.oncefs.interop.hadoop;

import io.oncefs.client.OnceFs;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Writes and reads one large file, and prints both speeds in MB/s for {@code ops/bench/compare}.
 * The arguments are {@code java} or {@code hadoop}, the masters, and the size in MiB.
 */
public final class StreamLoad {
  private static final String PATH = "/stream";

  private StreamLoad() {}

  public static void main(String[] args) throws Exception {
    int mebibytes = Integer.parseInt(args[2]);
    try (OnceFs client = OnceFs.connect(args[1])) {
      if (args[0].equals("java")) {
        run(
            client,
            mebibytes,
            () -> client.appender(PATH).open().outputStream(),
            () -> client.open(PATH));
      } else {
        Configuration conf = new Configuration();
        conf.set("fs.oncefs.masters", args[1]);
        try (FileSystem fs = FileSystem.get(URI.create("oncefs:///"), conf)) {
          run(client, mebibytes, () -> fs.create(new Path(PATH)), () -> fs.open(new Path(PATH)));
        }
      }
    }
  }

  private static void run(
      OnceFs client, int mebibytes, Callable<OutputStream> create, Callable<InputStream> open)
      throws Exception {
    byte[] block = new byte[1 << 20];
    new Random(1).nextBytes(block);
    // The first round warms up this process.
    for (boolean measured : new boolean[] {false, true}) {
      long begin = System.nanoTime();
      try (OutputStream out = create.call()) {
        for (int i = 0; i < mebibytes; i++) {
          out.write(block);
        }
      }
      long written = System.nanoTime();
      long bytes = 0;
      try (InputStream in = open.call()) {
        for (int count = in.read(block); count >= 0; count = in.read(block)) {
          bytes += count;
        }
      }
      if (measured) {
        print("write", bytes, written - begin);
        print("read warm", bytes, System.nanoTime() - written);
      }
      client.delete(PATH, false);
      client.emptyTrash(PATH);
    }
  }

  private static void print(String key, long bytes, long nanos) {
    System.out.println("{\"key\": \"" + key + "\", \"value\": " + bytes * 1e3 / nanos + "}");
  }
}
