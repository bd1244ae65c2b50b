package io.oncefs.ops.gateway.stream;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.WriterInfo;
import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.Caller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file that a stream's path named at one instant, opened for one caller. */
public final class StreamFile {
  /** Other servers of the protocol begin each stream at an offset of zeros. */
  private static final Pattern START = Pattern.compile("-1|0+_0+");

  /** The bytes from an offset to the current end. */
  record Span(OffsetSpace offsets, long position, long length) {
    StreamOffset start() {
      return offsets.at(position);
    }
  }

  private final Caller caller;
  private final FileInfo info;
  private final StreamConfig config;
  private boolean readable = true;

  /** Null until it is needed, which it is not for most appends. */
  private @Nullable ReadChannel channel;

  StreamFile(Caller caller, FileInfo info, StreamConfig config) {
    this.caller = caller;
    this.info = info;
    this.config = config;
  }

  StreamFile(Caller caller, ReadChannel channel, StreamConfig config) {
    this(caller, channel.info(), config);
    this.channel = channel;
  }

  public Caller caller() {
    return caller;
  }

  public FileInfo info() {
    return info;
  }

  /** Returns a file whose bytes and attributes the caller may not read. */
  static StreamFile writeOnly(Caller caller, FileInfo info) {
    StreamFile file =
        new StreamFile(
            caller, info, new StreamConfig(ContentType.BYTES, Expiry.NEVER, "", List.of()));
    file.readable = false;
    return file;
  }

  boolean isReadable() {
    return readable;
  }

  public StreamConfig config() {
    return config;
  }

  synchronized ReadChannel channel() throws OnceFsException {
    if (channel == null) {
      channel = fs().channel(info);
    }
    return channel;
  }

  OnceFs fs() {
    return caller.fs();
  }

  String path() {
    return info().path();
  }

  /** Returns the most bytes of one append. */
  int appendBytesMax() {
    return (int) Math.min(Limits.RECORD_BYTES_MAX, info.chunkBytes());
  }

  /** Returns the name of one of the caller's writers. On a secure cluster, it names its user. */
  String writerName(String name) {
    return caller.secure() ? "@" + caller.user() + "/" + name : name;
  }

  /** Returns the last sequence that a writer had before the cluster moved to TLS, or 0. */
  long plaintextSequence(String name) throws OnceFsException {
    return caller.secure()
        ? fs().writers(info().id()).find(name).map(WriterInfo::lastSequence).orElse(0L)
        : 0;
  }

  /** Returns the offset after the last committed byte. */
  public StreamOffset end() throws IOException {
    return from("now").start();
  }

  /** Checks an offset that a client has sent, and returns the bytes after it. */
  Span from(String offset) throws IOException {
    long id = info().originalId();
    if (offset.equals("now") || START.matcher(offset).matches()) {
      ReadChannel.Range range = channel().range(0);
      return new Span(
          offsetsOf(range),
          offset.equals("now") ? range.length() : range.firstOffset(),
          range.length());
    }
    StreamOffset known = config.inherit(StreamOffset.parse(offset));
    if (known.file() != id) {
      throw new StreamError(
          410, "the offset belongs to another stream, or to an earlier one at this path");
    }
    ReadChannel.Range range = channel().range(known.truncations());
    OffsetSpace offsets = offsetsOf(range);
    if (known.truncations() > range.truncations() || !hasBytesBefore(known, range)) {
      throw new StreamError(410, "the stream was cut below the offset, or never reached it");
    } else if (known.position() < range.firstOffset()) {
      throw new StreamError(
          410, "the bytes at the offset were trimmed; offset -1 reads the remaining ones");
    }
    return new Span(offsets, known.position(), range.length());
  }

  /**
   * @param range the latest range of the channel, since the truncations of the offset
   */
  boolean hasBytesBefore(StreamOffset offset, ReadChannel.Range range) throws OnceFsException {
    return channel()
        .revisions()
        .proves(offset.position(), offset.revision(), range.unchangedLength());
  }

  private OffsetSpace offsetsOf(ReadChannel.Range latest) throws OnceFsException {
    return new OffsetSpace(info().originalId(), latest.truncations(), channel().revisions());
  }

  /** Reads bytes that are known to be committed. */
  byte[] read(long from, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    while (bytes.hasRemaining()) {
      if (channel().read(bytes, from + bytes.position()) < 0) {
        throw StreamError.unavailable("the stream was cut while it was read");
      }
    }
    return bytes.array();
  }
}
