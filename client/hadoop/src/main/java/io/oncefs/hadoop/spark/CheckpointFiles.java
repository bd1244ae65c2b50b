package io.oncefs.hadoop.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Reads and writes the immutable text files in one directory of a checkpoint. */
interface CheckpointFiles {
  boolean exists(String name) throws IOException;

  String read(String name) throws IOException;

  /** Creates a file atomically, unless it exists. A crash may leave {@code NAME.tmp} behind. */
  void create(String name, String text) throws IOException;

  /** Returns the names of the files. A missing directory has none. */
  List<String> list() throws IOException;

  void delete(String name) throws IOException;

  /** A directory in any of Hadoop's file systems. */
  record Directory(FileSystem fs, Path path) implements CheckpointFiles {
    @Override
    public boolean exists(String name) throws IOException {
      return fs.exists(new Path(path, name));
    }

    @Override
    public String read(String name) throws IOException {
      try (InputStream in = fs.open(new Path(path, name))) {
        return new String(in.readAllBytes(), UTF_8);
      }
    }

    @Override
    public void create(String name, String text) throws IOException {
      if (exists(name)) {
        return;
      }
      Path temporary = new Path(path, name + ".tmp");
      try (OutputStream out = fs.create(temporary, true)) {
        out.write(text.getBytes(UTF_8));
      }
      if (!fs.rename(temporary, new Path(path, name)) && !exists(name)) {
        throw new IOException("cannot rename " + temporary + " to " + name);
      }
    }

    @Override
    public List<String> list() throws IOException {
      return fs.exists(path)
          ? Arrays.stream(fs.listStatus(path)).map(each -> each.getPath().getName()).toList()
          : List.of();
    }

    @Override
    public void delete(String name) throws IOException {
      fs.delete(new Path(path, name), false);
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }
}
