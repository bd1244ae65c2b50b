package io.oncefs.ops.cli.file.follow;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** The formats of compressed copies. All but gzip are read with the program that wrote them. */
enum Compression {
  GZIP(".gz", "gzip"),
  BZIP2(".bz2", "bzip2"),
  XZ(".xz", "xz"),
  ZSTD(".zst", "zstd"),
  LZ4(".lz4", "lz4");

  private static final int BUFFER_BYTES = 1 << 16;

  private final String extension;
  private final String program;

  Compression(String extension, String program) {
    this.extension = extension;
    this.program = program;
  }

  /** Returns the format that a file name indicates, or null for a plain file. */
  static @Nullable Compression of(String name) {
    return Arrays.stream(values())
        .filter(each -> name.endsWith(each.extension))
        .findAny()
        .orElse(null);
  }

  String stripExtension(String name) {
    return name.substring(0, name.length() - extension.length());
  }

  /** Decompresses an open file into a private temporary file, which has no name. */
  LogFile expand(Path path, FileChannel compressed, int umask) throws IOException {
    FileChannel plain =
        FileChannel.open(Files.createTempFile("oncefs-follow", ""), READ, WRITE, DELETE_ON_CLOSE);
    try {
      boolean whole = this == GZIP ? gunzip(compressed, plain) : run(path, compressed, plain);
      return new LogFile(plain, !whole, umask);
    } catch (IOException failed) {
      plain.close();
      throw failed;
    }
  }

  private static boolean gunzip(FileChannel compressed, FileChannel plain) throws IOException {
    try (InputStream in = new GZIPInputStream(Channels.newInputStream(compressed), BUFFER_BYTES)) {
      copySparsely(in, plain);
      return true;
    } catch (ZipException | EOFException damaged) {
      return false;
    }
  }

  private boolean run(Path path, FileChannel compressed, FileChannel plain) throws IOException {
    Process process;
    try {
      process =
          new ProcessBuilder(program, "-dc")
              .redirectInput(path.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException failed) {
      requireUnmoved(path, compressed);
      throw new IOException("reading " + path + " needs the program " + program, failed);
    }
    try (InputStream in = process.getInputStream()) {
      requireUnmoved(path, compressed);
      copySparsely(in, plain);
      return process.waitFor() == 0;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading " + path);
    } finally {
      process.destroy();
    }
  }

  /** The program opens the file by name, and a rotation may have given that to another file. */
  private static void requireUnmoved(Path path, FileChannel opened) throws IOException {
    try (LogFile named = new LogFile(FileChannel.open(path), false, 0)) {
      if (named.size() != opened.size()
          || !named.has(0, new LogFile(opened, false, 0).read(0, BUFFER_BYTES))) {
        throw new NoSuchFileException(path.toString());
      }
    }
  }

  /** Skips blocks of zeros, so that a hole takes no space. */
  private static void copySparsely(InputStream in, FileChannel out) throws IOException {
    byte[] zeros = new byte[BUFFER_BYTES];
    byte[] block = new byte[BUFFER_BYTES];
    long offset = 0;
    for (int count = in.read(block); count >= 0; count = in.read(block)) {
      if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
        ByteBuffer bytes = ByteBuffer.wrap(block, 0, count);
        while (bytes.hasRemaining()) {
          out.write(bytes, offset + bytes.position());
        }
      }
      offset += count;
    }
    if (out.size() < offset) {
      out.write(ByteBuffer.allocate(1), offset - 1);
    }
  }
}
