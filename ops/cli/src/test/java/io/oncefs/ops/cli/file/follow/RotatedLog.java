package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** A program's log and a logrotate that can be paused between its steps, in virtual time. */
final class RotatedLog implements Closeable {
  enum Mode {
    CREATE,
    NOCREATE,
    RENAMECOPY,
    COPYTRUNCATE,
    COPY
  }

  enum Compress {
    NEVER,
    AT_ONCE,
    DELAYED
  }

  /**
   * The options of logrotate and of the program.
   *
   * @param appends false if the program keeps its offset after a truncation, which leaves a hole
   */
  record Setup(Compress compress, boolean dateext, boolean olddir, int keep, boolean appends) {}

  /** What happens between two steps of a rotation. */
  interface Pauses {
    /** The program may write, and logrotate keeps what it writes. */
    void mayWrite() throws IOException;

    void mayNotWrite() throws IOException;

    /** The program may write, and logrotate loses what it writes. */
    void beforeTruncation() throws IOException;
  }

  static final long START_MILLIS = 1_800_000_000_000L;

  final Path log;
  long millis;

  private final String name;

  private final Setup setup;
  private final Path archive;

  /** The copies, newest first. */
  private final List<Path> copies = new ArrayList<>();

  private RandomAccessFile out;
  private Path outPath;
  private int rotations;

  RotatedLog(Path directory, Setup setup) throws IOException {
    this(directory, "app.log", setup, START_MILLIS);
  }

  RotatedLog(Path directory, String name, Setup setup, long millis) throws IOException {
    this.name = name;
    this.millis = millis;
    this.setup = setup;
    this.log = directory.resolve(name);
    this.archive = Files.createDirectories(setup.olddir() ? directory.resolve("old") : directory);
    reopen();
  }

  private void reopen() throws IOException {
    close();
    boolean created = Files.notExists(log);
    out = new RandomAccessFile(log.toFile(), "rw");
    outPath = log;
    if (created) {
      stamp(log);
    }
  }

  private void stamp(Path file) throws IOException {
    Files.setLastModifiedTime(file, FileTime.fromMillis(++millis));
  }

  void write(String text) throws IOException {
    if (setup.appends()) {
      out.seek(out.length());
    }
    out.write(text.getBytes(UTF_8));
    stamp(outPath);
  }

  /** Returns the bytes of the log, without a hole. */
  String content() throws IOException {
    return Files.readString(log).replace("\0", "");
  }

  void rotate(Mode mode, Pauses pauses) throws IOException {
    if (setup.compress() == Compress.DELAYED && !copies.isEmpty()) {
      compressNewest(pauses);
    }
    for (int i = copies.size() - 1; i >= 0 && !setup.dateext(); i--) {
      String suffix = copies.get(i).toString().endsWith(".gz") ? ".gz" : "";
      copies.set(i, Files.move(copies.get(i), archive.resolve(name + "." + (i + 2) + suffix)));
    }
    Path copy =
        archive.resolve(setup.dateext() ? name + "-" + (20270101 + rotations++) : name + ".1");
    copies.add(0, copy);
    switch (mode) {
      case CREATE, NOCREATE -> renameLog(copy, mode == Mode.CREATE, pauses);
      case RENAMECOPY -> {
        Path temporary = log.resolveSibling(name + ".tmp");
        renameLog(temporary, false, pauses);
        copy(temporary, copy, pauses::mayNotWrite);
        pauses.mayNotWrite();
        Files.delete(temporary);
      }
      case COPY -> copy(log, copy, pauses::mayWrite);
      case COPYTRUNCATE -> {
        copy(log, copy, pauses::mayWrite);
        pauses.beforeTruncation();
        try (RandomAccessFile other = new RandomAccessFile(log.toFile(), "rw")) {
          other.setLength(0);
        }
        stamp(log);
      }
    }
    pauses.mayWrite();
    if (setup.compress() == Compress.AT_ONCE) {
      compressNewest(pauses);
    }
    while (copies.size() > setup.keep()) {
      Files.delete(copies.remove(copies.size() - 1));
    }
  }

  private void renameLog(Path to, boolean create, Pauses pauses) throws IOException {
    outPath = Files.move(log, to);
    pauses.mayWrite();
    if (create) {
      stamp(Files.createFile(log));
      pauses.mayWrite();
    }
    reopen();
  }

  private interface Pause {
    void run() throws IOException;
  }

  private void copy(Path from, Path to, Pause pause) throws IOException {
    byte[] before = Files.readAllBytes(from);
    stamp(Files.write(to, Arrays.copyOf(before, before.length / 2)));
    pause.run();
    stamp(Files.write(to, Files.readAllBytes(from)));
  }

  private void compressNewest(Pauses pauses) throws IOException {
    Path plain = copies.get(0);
    Path compressed = plain.resolveSibling(plain.getFileName() + ".gz");
    byte[] bytes = gzip(Files.readAllBytes(plain));
    stamp(Files.write(compressed, Arrays.copyOf(bytes, bytes.length / 2)));
    pauses.mayWrite();
    Files.setLastModifiedTime(Files.write(compressed, bytes), Files.getLastModifiedTime(plain));
    Files.delete(plain);
    copies.set(0, compressed);
  }

  static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream zip = new GZIPOutputStream(bytes)) {
      zip.write(plain);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() throws IOException {
    if (out != null) {
      out.close();
    }
  }
}
