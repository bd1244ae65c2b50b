package io.oncefs.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.Arrays;

/**
 * Marks a file as closed although its last chunk is open. The mark is an attribute with the file's
 * id and length, so it does not hold for a copy, or after another client has appended.
 */
final class ClosedMark {
  static final String ATTRIBUTE = "oncefs.hadoop.closed";

  private ClosedMark() {}

  static void set(OnceFs fs, FileInfo file) throws OnceFsException {
    fs.setAttribute(file.path(), ATTRIBUTE, value(file));
  }

  static void clear(OnceFs fs, FileInfo file) throws OnceFsException {
    fs.removeAttribute(file.path(), ATTRIBUTE);
  }

  /** Needs the permission to read the file. */
  static boolean isSet(OnceFs fs, FileInfo file) throws OnceFsException {
    return Arrays.equals(value(file), fs.attributes(file.path()).get(ATTRIBUTE));
  }

  private static byte[] value(FileInfo file) {
    return (file.id() + " " + file.length()).getBytes(UTF_8);
  }
}
