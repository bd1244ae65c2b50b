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
 * Standard output as bytes; closing it is nobody's business. It remembers what could not be
 * written, which the JDK's printers keep to themselves.
 */
public final class StandardOutput extends OutputStream {
  private static final Path DEVICE = Path.of("/dev/fd/1");

  private final OutputStream out;
  private @Nullable IOException failure;

  public StandardOutput() {
    this(new FileOutputStream(FileDescriptor.out));
  }

  /** With something else in its place. */
  public StandardOutput(OutputStream out) {
    this.out = out;
  }

  /** Whether that is a name of it, as {@code /dev/stdout} is. */
  public static boolean isAt(Path name) throws IOException {
    return Files.exists(name) && Files.exists(DEVICE) && Files.isSameFile(name, DEVICE);
  }

  /** Why something is missing from the output; empty if nothing is. */
  public Optional<IOException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Prints text to it, and holds no whole line back. */
  public PrintWriter printer() {
    return new Printer(this);
  }

  /**
   * Fails if something that was printed did not get out.
   *
   * @throws OutputClosed if it is a {@link #printer} that nobody reads any more
   */
  static void requireWritten(PrintWriter printed) throws IOException {
    if (printed.checkError()) {
      Optional<IOException> why =
          printed instanceof Printer ours ? ours.bytes.failure() : Optional.empty();
      throw why.orElseGet(() -> new IOException("the output cannot be written"));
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
