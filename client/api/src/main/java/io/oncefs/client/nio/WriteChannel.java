package io.oncefs.client.nio;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.AppendStream;
import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileInfo;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.core.LastBytes;
import io.oncefs.client.flow.Interrupts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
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
 * Otherwise writes are buffered, and are stored only at the channel's position: they fail if
 * another writer has moved the end of the file. Closing then ends the last record, and seals the
 * last chunk, because most files are never appended to.
 */
final class WriteChannel implements SeekableByteChannel {
  private static final Logger LOG = LoggerFactory.getLogger(WriteChannel.class);

  private static final int COPY_BYTES = 64 << 10;
  private static final int ATTEMPTS_MAX = 10;
  private static final int OWNER_READ_WRITE = 0b110_000_000;

  private final ClusterPath path;
  private final long id;
  private final OpenOptions options;
  private final AppendStream out;

  /**
   * The mode of a new file that its owner could not write; otherwise null. The owner has read and
   * write permission from the first write until the channel is closed.
   */
  private final @Nullable Integer finalMode;

  /** The last bytes that were written, which end at {@link #writtenTo}. */
  private LastBytes last = new LastBytes();

  private long writtenTo;
  private boolean modeWidened;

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

    this.out = path.call((fs, at) -> fs.appender(file.id()).open().outputStream());
    setEnd(file.length());
  }

  /**
   * Opens a channel.
   *
   * @param mode for a new file; null for the default
   */
  static WriteChannel open(ClusterPath path, OpenOptions options, @Nullable Integer mode)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      FileInfo created =
          path.call((fs, at) -> Optional.ofNullable(create(fs, at, options, mode))).orElse(null);
      boolean restricted =
          created != null && mode != null && (mode & OWNER_READ_WRITE) != OWNER_READ_WRITE;
      try {
        WriteChannel channel =
            new WriteChannel(
                path,
                created != null ? created : existing(path, options),
                options,
                restricted ? mode : null);
        path.getFileSystem().writers().add(channel);
        return channel;
      } catch (NoSuchFileException deletedMeanwhile) {
        if (!options.create() || options.createNew() || attempt == ATTEMPTS_MAX) {
          throw deletedMeanwhile;
        }
      }
    }
  }

  /** Returns null if an existing file is to be used. */
  private static @Nullable FileInfo create(
      OnceFs fs, String path, OpenOptions options, @Nullable Integer mode) throws OnceFsException {
    if (!options.createNew() && (!options.create() || fs.exists(path))) {
      return null;
    }
    try {
      FileBuilder file = fs.newFile(path).parents(false);
      return (mode == null ? file : file.mode(mode)).create();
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

  /**
   * Returns a stream over this channel, whose {@code flush} waits until the bytes are durable.
   *
   * @param oneWrite whether all writes to the stream are parts of one, so that they are sent
   *     together
   */
  OutputStream outputStream(boolean oneWrite) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        WriteChannel.this.write(ByteBuffer.wrap(bytes, offset, length), !oneWrite);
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
  public int write(ByteBuffer source) throws IOException {
    return write(source, true);
  }

  /**
   * @param complete false if this is only a part of a write, which is sent with the others
   */
  private synchronized int write(ByteBuffer source, boolean complete) throws IOException {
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
    if (count > 0) {
      widenMode();
      if (position != writtenTo) {
        last = new LastBytes();
      }
      writtenTo = position + count;
    }
    try {
      return Interrupts.deferDuring(() -> send(source, complete));
    } catch (OnceFsException failed) {
      throw Errors.convert(path, null, failed);
    }
  }

  private int send(ByteBuffer source, boolean complete) throws OnceFsException {
    int count = source.remaining();
    while (source.hasRemaining()) {
      byte[] bytes = new byte[Math.min(COPY_BYTES, source.remaining())];
      source.get(bytes);
      out.write(bytes, 0, bytes.length);
      last.add(bytes, 0, bytes.length);
    }
    if (complete && options.sync()) {
      out.sync();
    } else if (complete && options.append()) {
      out.flush();
    }
    position += count;
    end += count;
    return count;
  }

  private void widenMode() throws IOException {
    if (finalMode != null && !modeWidened) {
      int mode = finalMode | OWNER_READ_WRITE;
      path.run((fs, at) -> fs.chmod(fs.stat(id).path(), mode));
      modeWidened = true;
    }
  }

  private void setEnd(long length) throws IOException {
    end = length;
    if (!options.append()) {
      path.run((fs, at) -> out.continueAt(length));
    }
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
    setEnd(path.call((fs, at) -> fs.stat(id)).length());
    return end;
  }

  @Override
  public synchronized SeekableByteChannel truncate(long size) throws IOException {
    if (size < 0) {
      throw new IllegalArgumentException("size must not be negative: " + size);
    }
    if (size < size()) {
      path.run((fs, at) -> fs.truncate(fs.stat(id).path(), size));
      setEnd(size);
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
    if (finalMode != null && modeWidened) {
      fs.chmod(fs.stat(id).path(), finalMode);
    }
  }

  /** The bytes are durable already, so this fails only if the file was deleted. */
  private void seal(OnceFs fs) throws NotFound {
    try {
      if (writtenTo == end) {
        fs.endRecord(id, end, last.toBytes());
      }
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
