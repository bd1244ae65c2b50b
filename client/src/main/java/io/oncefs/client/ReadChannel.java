package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.FileReading;
import io.oncefs.common.Slice;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;

/** A file at any position; it stays the same file, whatever its path leads to by now. */
public final class ReadChannel implements SeekableByteChannel {
  private static final int READ_BYTES_MAX = 8 << 20;

  private final ClusterSession session;
  private final FileReading file;
  private final ShortWaits waits;
  private final long readAheadBytes;
  private long position;

  /**
   * So much was once committed, and is read without asking how long the file is; whether a restore
   * of the masters undid that is for {@link FileReading} to notice.
   */
  private long knownLength;

  private volatile boolean closed;

  /**
   * @param readAheadBytes for who follows the file
   */
  ReadChannel(ClusterSession session, FileReading file, ShortWaits waits, long readAheadBytes) {
    this.session = session;
    this.file = file;
    this.waits = waits;
    this.readAheadBytes = readAheadBytes;
  }

  @Override
  public synchronized int read(ByteBuffer target) throws ClosedChannelException, OnceFsException {
    checkOpen();
    int wanted = Math.min(target.remaining(), READ_BYTES_MAX);
    if (wanted == 0) {
      return 0;
    }
    if (position > knownLength - wanted) {
      knownLength = Exceptions.await(file.length());
    }
    if (position >= knownLength) {
      return -1;
    }
    int count = (int) Math.min(wanted, knownLength - position);
    for (Slice each : waits.await(file.read(position, count, knownLength))) {
      target.put(each.buffer());
    }
    position += count;
    return count;
  }

  /** The committed length at some instant during this call. */
  @Override
  public synchronized long size() throws ClosedChannelException, OnceFsException {
    checkOpen();
    knownLength = Exceptions.await(file.length());
    return knownLength;
  }

  /**
   * Follows this file from an offset on, as {@link OnceFs#tail} does; to be closed by itself.
   *
   * @throws InvalidArgument if the file is not that long
   */
  public synchronized InputStream tail(long from) throws OnceFsException {
    if (from > knownLength) {
      knownLength = Exceptions.await(file.length());
    }
    if (from < 0 || from > knownLength) {
      throw new InvalidArgument(
          "a file of " + knownLength + " bytes cannot be followed from byte " + from);
    }
    return new TailStream(Exceptions.await(session.follow(file.file(), from, readAheadBytes)));
  }

  @Override
  public synchronized long position() throws ClosedChannelException {
    checkOpen();
    return position;
  }

  @Override
  public synchronized SeekableByteChannel position(long newPosition) throws ClosedChannelException {
    checkOpen();
    if (newPosition < 0) {
      throw new IllegalArgumentException("a position is not negative: " + newPosition);
    }
    position = newPosition;
    return this;
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  @Override
  public void close() {
    closed = true;
  }

  private void checkOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }
}
