package io.oncefs.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.PathHandle;
import org.apache.hadoop.fs.RawPathHandle;

/** Encodes a {@link PathHandle}: a file id, and the etag and path that the file must still have. */
final class FileHandle {
  private static final String ANY = "";

  private FileHandle() {}

  static PathHandle of(OnceFsFileStatus file, Options.HandleOpt... options) {
    boolean mayChange =
        Options.HandleOpt.getOpt(Options.HandleOpt.Data.class, options)
            .map(Options.HandleOpt.Data::allowChange)
            .orElse(false);
    boolean mayMove =
        Options.HandleOpt.getOpt(Options.HandleOpt.Location.class, options)
            .map(Options.HandleOpt.Location::allowChange)
            .orElse(false);
    String etag = mayChange ? ANY : file.getEtag();
    String text = file.id() + " " + etag + " " + (mayMove ? ANY : file.getPath().toUri().getPath());
    return new RawPathHandle(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  /** Returns the file, if it is as the handle requires. */
  static FileInfo resolve(Session session, PathHandle handle) throws IOException {
    String[] fields = new String(handle.toByteArray(), UTF_8).split(" ", 3);
    if (fields.length != 3 || !fields[0].matches("[1-9][0-9]{0,17}")) {
      throw new InvalidPathHandleException("not a handle of a OnceFS file");
    }
    FileInfo file =
        session.call("file " + fields[0], () -> session.client().stat(Long.parseLong(fields[0])));
    if (!fields[1].equals(ANY) && !fields[1].equals(Session.etag(file))) {
      throw new InvalidPathHandleException(file.path() + " has changed");
    }
    if (!fields[2].equals(ANY) && !fields[2].equals(file.path())) {
      throw new InvalidPathHandleException(fields[2] + " has moved");
    }
    return file;
  }
}
