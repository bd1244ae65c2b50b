package io.oncefs.client;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.Slice;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;

/**
 * A read-only, seekable channel over one file. It stays bound to that file when the path is renamed
 * or replaced, and it sees data that is appended after it was opened. It is thread-safe, but reads
 * run one at a time.
 */
public final class ReadChannel implements SeekableByteChannel {
  private static final int READ_BYTES_MAX = 8 << 20;

  private final FileReadSession file;
  private final SpinWait waits;
  private final long readAheadBytes;
  private long position;

  /**
   * So much was once committed, and is read without asking how long the file is; whether a restore
   * of the masters undid that is for {@link FileReadSession} to notice.
   */
  private long knownLength;

  private volatile boolean closed;

  /**
   * @param readAheadBytes for who follows the file
   */
  ReadChannel(FileReadSession file, SpinWait waits, long readAheadBytes) {
    this.file = file;
    this.waits = waits;
    this.readAheadBytes = readAheadBytes;
  }

  /**
   * Reads up to 8 MiB at the current position and advances the position.
   *
   * @return the number of bytes read; 0 if the buffer is full; -1 at or beyond the current end of
   *     the file
   * @throws Unavailable if no replica answered in time
   * @throws Corrupt if no replica has intact data
   * @throws NotFound if the file was deleted and has left the trash
   * @throws RolledBack if a metadata restore removed data that this channel had seen
   */
  @Override
  public synchronized int read(ByteBuffer target) throws ClosedChannelException, OnceFsException {
    checkOpen();
    int wanted = Math.min(target.remaining(), READ_BYTES_MAX);
    if (wanted == 0) {
      return 0;
    }
    if (position > knownLength - wanted) {
      knownLength = ExceptionMapper.await(file.length());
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

  /** Returns the file's committed length in bytes at some instant during this call. */
  @Override
  public synchronized long size() throws ClosedChannelException, OnceFsException {
    checkOpen();
    knownLength = ExceptionMapper.await(file.length());
    return knownLength;
  }

  /**
   * Opens a stream that follows this file, as {@link OnceFs#tail} does. The stream is independent
   * of the channel and must be closed separately.
   *
   * @param from the offset of the first byte, from 0 to the file's length
   * @throws InvalidArgument if {@code from} is out of range
   */
  public synchronized InputStream tail(long from) throws OnceFsException {
    if (from > knownLength) {
      knownLength = ExceptionMapper.await(file.length());
    }
    if (from < 0 || from > knownLength) {
      throw new InvalidArgument(
          "cannot follow the file from offset " + from + ": its length is " + knownLength);
    }
    return new TailStream(file.follow(from, readAheadBytes));
  }

  /** Returns the offset of the next byte to be read. */
  @Override
  public synchronized long position() throws ClosedChannelException {
    checkOpen();
    return position;
  }

  /**
   * Sets the offset of the next byte to be read. It may be beyond the end of the file.
   *
   * @throws IllegalArgumentException if it is negative
   */
  @Override
  public synchronized SeekableByteChannel position(long newPosition) throws ClosedChannelException {
    checkOpen();
    if (newPosition < 0) {
      throw new IllegalArgumentException("position must not be negative: " + newPosition);
    }
    position = newPosition;
    return this;
  }

  /** Always throws {@link NonWritableChannelException}. */
  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  /** Always throws {@link NonWritableChannelException}. */
  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  /** Closes the channel. A read in progress is not interrupted. */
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
