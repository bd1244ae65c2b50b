package io.oncefs.client;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.ReadAhead;
import io.oncefs.common.Slice;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A file from front to back, up to a length it had; asks ahead. */
final class ReadStream extends SliceStream {
  private final FileReadSession file;
  private final long end;
  private final long readAheadBytes;

  /** None once this is closed. */
  private final AtomicReference<@Nullable ReadAhead> coming;

  ReadStream(FileReadSession file, long from, long end, long readAheadBytes) {
    this(
        file,
        end,
        readAheadBytes,
        new AtomicReference<>(new ReadAhead(file, from, end, readAheadBytes)));
    jump(from);
  }

  private ReadStream(
      FileReadSession file,
      long end,
      long readAheadBytes,
      AtomicReference<@Nullable ReadAhead> coming) {
    super(() -> replace(coming, null));
    this.file = file;
    this.end = end;
    this.readAheadBytes = readAheadBytes;
    this.coming = coming;
  }

  @Override
  List<Slice> more() throws OnceFsException {
    if (position() == end) {
      return List.of();
    }
    ReadAhead ahead = coming.get();
    if (ahead == null) {
      throw closed();
    }
    try {
      return ExceptionMapper.await(ahead.next());
    } catch (OnceFsException failed) {
      // Whoever reads again gets what failed, not what is behind it.
      restart();
      throw failed;
    }
  }

  private void restart() {
    replace(coming, new ReadAhead(file, position(), end, readAheadBytes));
  }

  private static void replace(
      AtomicReference<@Nullable ReadAhead> coming, @Nullable ReadAhead next) {
    ReadAhead before = coming.getAndSet(next);
    if (before != null) {
      before.end();
    }
  }

  @Override
  public long skip(long count) throws ClientClosed {
    long skipped = Math.max(0, Math.min(count, end - position()));
    long beyond = skipped - pass(skipped);
    if (beyond > 0) {
      jump(beyond);
      restart();
    }
    return skipped;
  }
}
