package io.oncefs.ops.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Standard output as a byte stream, which is never closed. It records a failed write, which the
 * JDK's printers would hide.
 */
public final class StandardOutput extends OutputStream {
  private static final Path DEVICE = Path.of("/dev/fd/1");

  private final OutputStream out;
  private @Nullable IOException failure;

  public StandardOutput() {
    this(new FileOutputStream(FileDescriptor.out));
  }

  /** Writes to another stream instead, for tests. */
  public StandardOutput(OutputStream out) {
    this.out = out;
  }

  /** Returns whether the path refers to standard output, as {@code /dev/stdout} does. */
  public static boolean isAt(Path name) throws IOException {
    return Files.exists(name) && Files.exists(DEVICE) && Files.isSameFile(name, DEVICE);
  }

  /** Returns the failure of a write, or empty if all succeeded. */
  public Optional<IOException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns a printer for this stream that flushes after each line. */
  public PrintWriter printer() {
    return new Printer(this);
  }

  /**
   * Fails if something that was printed could not be written.
   *
   * @throws OutputClosed if the writer is a {@link #printer} whose reader has exited
   */
  static void requireWritten(PrintWriter printed) throws IOException {
    if (printed.checkError()) {
      Optional<IOException> cause =
          printed instanceof Printer own ? own.bytes.failure() : Optional.empty();
      throw cause.orElseGet(() -> new IOException("the output cannot be written"));
    }
  }

  private static final class Printer extends PrintWriter {
    private final StandardOutput bytes;

    Printer(StandardOutput bytes) {
      super(bytes, true, UTF_8);
      this.bytes = bytes;
    }
  }

  @Override
  public void write(int each) throws IOException {
    write(new byte[] {(byte) each}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    try {
      out.write(bytes, from, length);
    } catch (IOException failed) {
      failure =
          "Broken pipe".equals(failed.getMessage())
              ? new OutputClosed(failed)
              : new IOException("standard output: " + failed.getMessage(), failed);
      throw failure;
    }
  }
}
