package io.oncefs.client.nio;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendStream;
import io.oncefs.client.FileInfo;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes at the end of a file, as an anonymous writer. Writes do not wait for their
 * acknowledgement, unless the options ask for that. {@link #size} and {@link #close} do.
 *
 * <p>With {@code APPEND}, a write of up to 1 MiB is one record, so other writers cannot split it.
 * Otherwise writes are buffered, and closing seals the last chunk, because most files are never
 * appended to.
 */
final class WriteChannel implements SeekableByteChannel {
  private static final Logger LOG = LoggerFactory.getLogger(WriteChannel.class);

  private static final int COPY_BYTES = 64 << 10;
  private static final int OWNER_READ_WRITE = 0b110_000_000;

  private final ClusterPath path;
  private final long id;
  private final OpenOptions options;
  private final AppendStream out;

  /** The mode to set at the end; null to leave it. */
  private final @Nullable Integer finalMode;

  private long position;

  /** The length of the file after the pending writes, if it has no other writer. */
  private long end;

  private volatile boolean closed;

  private WriteChannel(
      ClusterPath path, FileInfo file, OpenOptions options, @Nullable Integer finalMode)
      throws IOException {
    this.path = path;
    this.id = file.id();
    this.options = options;
    this.finalMode = finalMode;
    this.end = file.length();
    this.out = path.call((fs, at) -> fs.appender(file.id()).open().outputStream());
  }

  /**
   * Opens a channel.
   *
   * @param mode for a new file; null for the default. Its owner can read and write until the
   *     channel is closed.
   */
  static WriteChannel open(ClusterPath path, OpenOptions options, @Nullable Integer mode)
      throws IOException {
    FileInfo file =
        path.call((fs, at) -> Optional.ofNullable(create(fs, at, options))).orElse(null);
    Integer finalMode = null;
    if (file == null) {
      file = existing(path, options);
    } else if (mode != null) {
      path.run((fs, at) -> fs.chmod(at, mode | OWNER_READ_WRITE));
      finalMode = (mode & OWNER_READ_WRITE) == OWNER_READ_WRITE ? null : mode;
    }
    WriteChannel channel = new WriteChannel(path, file, options, finalMode);
    path.getFileSystem().writers().add(channel);
    return channel;
  }

  /** Returns null if an existing file is to be used. */
  private static @Nullable FileInfo create(OnceFs fs, String path, OpenOptions options)
      throws OnceFsException {
    if (!options.createNew() && (!options.create() || fs.exists(path))) {
      return null;
    }
    try {
      return fs.newFile(path).parents(false).create();
    } catch (AlreadyExists | IsADirectory exists) {
      if (options.createNew()) {
        throw new AlreadyExists(path + " already exists");
      }
      return null;
    }
  }

  private static FileInfo existing(ClusterPath path, OpenOptions options) throws IOException {
    if (options.truncate()) {
      return path.call((fs, at) -> fs.truncate(at, 0));
    }
    // An anonymous writer would learn of a missing permission only after its first write.
    Modes.checkAccess(path, List.of(AccessMode.WRITE));
    return path.stat();
  }

  /** Returns a stream over this channel, whose {@code flush} waits until the bytes are durable. */
  OutputStream outputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        WriteChannel.this.write(ByteBuffer.wrap(bytes, offset, length));
      }

      @Override
      public void flush() throws IOException {
        sync();
      }

      @Override
      public void close() throws IOException {
        WriteChannel.this.close();
      }
    };
  }

  @Override
  public synchronized int write(ByteBuffer source) throws IOException {
    checkOpen();
    int count = source.remaining();
    if (count > 0 && !options.append() && position != end) {
      throw new FileSystemException(
          path.toString(),
          null,
          "OnceFS writes only at the end of a file, which is at "
              + end
              + " and not at "
              + position
              + "; open it with APPEND or TRUNCATE_EXISTING");
    }
    try {
      while (source.hasRemaining()) {
        byte[] bytes = new byte[Math.min(COPY_BYTES, source.remaining())];
        source.get(bytes);
        out.write(bytes, 0, bytes.length);
      }
      if (options.sync()) {
        out.sync();
      } else if (options.append()) {
        out.flush();
      }
    } catch (OnceFsException failed) {
      throw Errors.convert(path, null, failed);
    }
    position += count;
    end += count;
    return count;
  }

  /** Does nothing on a closed channel, because wrappers flush when they are closed. */
  private synchronized void sync() throws IOException {
    if (!closed) {
      path.run((fs, at) -> out.sync());
    }
  }

  @Override
  public int read(ByteBuffer target) {
    throw new NonReadableChannelException();
  }

  @Override
  public synchronized long position() throws IOException {
    checkOpen();
    return options.append() ? size() : position;
  }

  @Override
  public synchronized SeekableByteChannel position(long newPosition) throws IOException {
    checkOpen();
    if (newPosition < 0) {
      throw new IllegalArgumentException("position must not be negative: " + newPosition);
    }
    position = newPosition;
    return this;
  }

  @Override
  public synchronized long size() throws IOException {
    checkOpen();
    sync();
    end = path.call((fs, at) -> fs.stat(id)).length();
    return end;
  }

  @Override
  public synchronized SeekableByteChannel truncate(long size) throws IOException {
    if (size < 0) {
      throw new IllegalArgumentException("size must not be negative: " + size);
    }
    if (size < size()) {
      path.run((fs, at) -> fs.truncate(fs.stat(id).path(), size));
      end = size;
    }
    position = Math.min(position, size);
    return this;
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      path.run((fs, at) -> syncAndClose(fs));
    } finally {
      path.getFileSystem().writers().remove(this);
    }
  }

  /** Seals before the writer is closed, because recording that close could open another chunk. */
  private void syncAndClose(OnceFs fs) throws OnceFsException {
    try (out) {
      out.sync();
      if (!options.append()) {
        seal(fs);
      }
    }
    if (finalMode != null) {
      fs.chmod(fs.stat(id).path(), finalMode);
    }
  }

  /** The bytes are durable already, so this fails only if the file was deleted. */
  private void seal(OnceFs fs) throws NotFound {
    try {
      fs.seal(id);
    } catch (NotFound deleted) {
      throw deleted;
    } catch (OnceFsException failed) {
      LOG.warn("{} is complete, but its last chunk stays open: {}", path, failed.toString());
    }
  }

  private void checkOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }
}
