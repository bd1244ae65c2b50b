package io.oncefs.ops.cli.file.transfer;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Progress;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Opens, copies and digests streams. */
public final class Streams {
  public static final String STANDARD = "-";

  private static final int BUFFER_BYTES = 1 << 20;

  private Streams() {}

  /** Opens a local file, or standard input for {@code -}. */
  public static InputStream source(String local) throws IOException, CommandFailure {
    if (local.equals(STANDARD)) {
      return System.in;
    }
    if (Files.isDirectory(Path.of(local))) {
      throw new CommandFailure(ExitCode.USAGE, "local " + local + " is a directory, not a file");
    }
    return Files.newInputStream(Path.of(local));
  }

  /** Reads a small local file, or standard input for {@code -}. */
  public static byte[] readAll(String local, int max) throws IOException, CommandFailure {
    try (InputStream in = source(local)) {
      byte[] bytes = in.readNBytes(max + 1);
      if (bytes.length > max) {
        throw new CommandFailure(ExitCode.USAGE, "the input must have at most " + max + " bytes");
      }
      return bytes;
    }
  }

  /** Returns a stream that reports the bytes that are read from it. */
  public static InputStream reporting(InputStream in, Progress progress) {
    return new FilterInputStream(in) {
      @Override
      public int read() throws IOException {
        int read = in.read();
        progress.step(read < 0 ? 0 : 1);
        return read;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int read = in.read(target, offset, length);
        progress.step(Math.max(0, read));
        return read;
      }
    };
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  public static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }

  /** Copies at most {@code max} bytes, and returns how many were copied. */
  public static long copy(
      InputStream in, OutputStream out, long max, MessageDigest digest, Progress progress)
      throws IOException {
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, Math.max(1, max))];
    long copied = 0;
    while (copied < max) {
      int read = in.read(buffer, 0, (int) Math.min(buffer.length, max - copied));
      if (read < 0) {
        break;
      }
      digest.update(buffer, 0, read);
      out.write(buffer, 0, read);
      progress.step(read);
      copied += read;
    }
    return copied;
  }
}
