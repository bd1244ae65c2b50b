package io.oncefs.ops.cli.file.follow;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads whole lines from a local log, across rotations and truncations.
 *
 * <p>A file is recognized by its fingerprint: the bytes just before the current position. If they
 * have changed, the log was truncated or replaced. The reader then looks for them in the rotated
 * copies, and reads the rest of that copy and all later files.
 */
final class LogReader implements Closeable {
  static final int FINGERPRINT_BYTES = 4096;

  private final Path path;
  private final int idlePollsMax;
  private final Consumer<String> say;

  /** The file being read, followed by those that have taken its place. */
  private final Deque<LogFile> files = new ArrayDeque<>();

  private LogPosition position;
  private byte[] fingerprint;
  private int idlePolls;

  /** The modification time of the newest open file, when it was last found. */
  private long seenMillis;

  /**
   * Continues after a position.
   *
   * @param idlePollsMax how often a rotated file must be found unchanged before it is left, because
   *     a program writes to it until it reopens its log
   */
  LogReader(
      Path path, LogPosition position, byte[] fingerprint, int idlePollsMax, Consumer<String> say) {
    this.path = path;
    this.position = position;
    this.fingerprint = fingerprint;
    this.idlePollsMax = idlePollsMax;
    this.say = say;
  }

  /** Begins with the oldest rotated copy that was written to after a time, if there is one. */
  void includeCopiesSince(long millis) throws IOException {
    for (Path copy : LogFile.rotatedCopies(path)) {
      if (copy.toFile().lastModified() > millis && openIfMatching(copy)) {
        return;
      }
    }
  }

  /** Returns the position after the bytes that were returned last. */
  LogPosition position() {
    return position;
  }

  /**
   * Returns the next lines, or no bytes if there is no complete line yet. Only a line longer than
   * {@code max} and the last line of a rotated file are returned without a newline.
   */
  byte[] poll(int max) throws IOException {
    while (!files.isEmpty() || locate()) {
      openSuccessors();
      // Checked before the read, so that the read sees all that was written before the switch.
      boolean superseded = isSuperseded();
      LogFile file = files.getFirst();
      byte[] bytes = file.read(position.offset(), max);
      // Checked after the read, because the file may be truncated and grow again at any time.
      if (!file.hasBefore(position.offset(), fingerprint)) {
        close();
        continue;
      }
      int length = wholeLines(bytes, max);
      if (length > 0) {
        idlePolls = 0;
        return consume(Arrays.copyOf(bytes, length));
      }
      if (!superseded || idlePolls++ < idlePollsMax) {
        break;
      }
      if (bytes.length > 0) {
        return consume(bytes);
      }
      files.removeFirst().close();
      startNextFile();
      say.accept(path + " was rotated; continuing with the next file");
    }
    return new byte[0];
  }

  private boolean isSuperseded() throws IOException {
    return files.size() > 2 || (files.size() == 2 && files.getLast().channel().size() > 0);
  }

  private static int wholeLines(byte[] bytes, int max) {
    for (int end = bytes.length; end > 0; end--) {
      if (bytes[end - 1] == '\n') {
        return end;
      }
    }
    return bytes.length == max ? max : 0;
  }

  private byte[] consume(byte[] bytes) {
    position = position.plus(bytes.length);
    byte[] both =
        ByteBuffer.allocate(fingerprint.length + bytes.length).put(fingerprint).put(bytes).array();
    fingerprint =
        Arrays.copyOfRange(both, Math.max(0, both.length - FINGERPRINT_BYTES), both.length);
    return bytes;
  }

  private void startNextFile() {
    position = position.nextFile();
    fingerprint = new byte[0];
    idlePolls = 0;
  }

  /** Opens the file that the position belongs to, or else the log. Returns whether one is open. */
  private boolean locate() throws IOException {
    if (openIfMatching(path)) {
      return true;
    }
    if (position.offset() == 0) {
      return false;
    }
    List<Path> copies = new ArrayList<>(LogFile.rotatedCopies(path));
    Collections.reverse(copies);
    for (Path copy : copies) {
      // Without a fingerprint, any old copy that is long enough would match.
      if (fingerprint.length > 0 && openIfMatching(copy)) {
        say.accept("reading the rest of " + copy);
        return true;
      }
    }
    say.accept(
        path
            + " was truncated or replaced, and no rotated copy of it was found; starting at its"
            + " beginning. Anything that the old file held after byte "
            + position.offset()
            + " is not shipped"
            + (copies.isEmpty() ? "" : ", and neither are these other copies: " + copies));
    startNextFile();
    return openIfMatching(path);
  }

  private boolean openIfMatching(Path candidate) throws IOException {
    LogFile file = LogFile.open(candidate);
    if (file == null) {
      return false;
    }
    files.add(file);
    seenMillis = candidate.toFile().lastModified();
    if (!file.hasBefore(position.offset(), fingerprint)) {
      close();
    }
    return !files.isEmpty();
  }

  /** If the log is a new file, opens it, and first any copies that were rotated in between. */
  private void openSuccessors() throws IOException {
    Object newest = files.getLast().key();
    long modified = path.toFile().lastModified();
    Object live = LogFile.keyOf(path);
    if (live == null || live.equals(newest)) {
      seenMillis = Math.max(seenMillis, modified);
      return;
    }
    List<Path> copies = LogFile.rotatedCopies(path);
    // The newest open file may have been compressed or deleted. Then only times tell which copies
    // follow it.
    boolean gone = true;
    for (Path copy : copies) {
      gone &= !newest.equals(LogFile.keyOf(copy));
    }
    boolean later = false;
    for (Path copy : copies) {
      if (later || (gone && copy.toFile().lastModified() > seenMillis && !isCopyOfCurrent(copy))) {
        say.accept("also reading " + copy);
        openIfNew(copy);
      }
      later |= newest.equals(LogFile.keyOf(copy));
    }
    openIfNew(path);
    seenMillis = Math.max(seenMillis, modified);
  }

  private boolean isCopyOfCurrent(Path candidate) throws IOException {
    try (LogFile file = LogFile.open(candidate)) {
      return file != null
          && fingerprint.length > 0
          && file.hasBefore(position.offset(), fingerprint);
    }
  }

  private void openIfNew(Path candidate) throws IOException {
    LogFile file = LogFile.open(candidate);
    if (file != null) {
      if (files.stream().anyMatch(each -> each.key().equals(file.key()))) {
        file.close();
      } else {
        files.add(file);
      }
    }
  }

  @Override
  public void close() throws IOException {
    while (!files.isEmpty()) {
      files.removeFirst().close();
    }
  }
}
