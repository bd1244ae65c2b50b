package io.oncefs.client;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.ReadAhead;
import io.oncefs.common.Slice;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads a file sequentially up to a fixed length, with read-ahead. */
final class ReadStream extends SliceStream {
  private final FileReadSession file;
  private final long end;
  private final long readAheadBytes;

  /** Holds null once the stream is closed. */
  private final AtomicReference<@Nullable ReadAhead> readAhead;

  ReadStream(FileReadSession file, long from, long end, long readAheadBytes) {
    this(
        file,
        end,
        readAheadBytes,
        new AtomicReference<>(new ReadAhead(file, from, end, readAheadBytes)));
    advancePosition(from);
  }

  private ReadStream(
      FileReadSession file,
      long end,
      long readAheadBytes,
      AtomicReference<@Nullable ReadAhead> readAhead) {
    super(() -> replace(readAhead, null));
    this.file = file;
    this.end = end;
    this.readAheadBytes = readAheadBytes;
    this.readAhead = readAhead;
  }

  @Override
  List<Slice> nextSlices() throws OnceFsException {
    if (position() == end) {
      return List.of();
    }
    ReadAhead ahead = readAhead.get();
    if (ahead == null) {
      throw closed();
    }
    try {
      return ExceptionMapper.await(ahead.next());
    } catch (OnceFsException failed) {
      // The next read must start at the piece that failed.
      restart();
      throw failed;
    }
  }

  private void restart() {
    replace(readAhead, new ReadAhead(file, position(), end, readAheadBytes));
  }

  private static void replace(
      AtomicReference<@Nullable ReadAhead> readAhead, @Nullable ReadAhead next) {
    ReadAhead before = readAhead.getAndSet(next);
    if (before != null) {
      before.end();
    }
  }

  @Override
  public long skip(long count) throws ClientClosed {
    long skipped = Math.max(0, Math.min(count, end - position()));
    long unbuffered = skipped - skipBuffered(skipped);
    if (unbuffered > 0) {
      advancePosition(unbuffered);
      restart();
    }
    return skipped;
  }
}
