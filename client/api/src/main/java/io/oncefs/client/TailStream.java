package io.oncefs.client;

import io.oncefs.client.session.read.TailSession;
import io.oncefs.common.Slice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An input stream that follows a growing file. */
final class TailStream extends SliceStream {
  private final TailSession file;
  private @Nullable CompletableFuture<List<Slice>> pending;

  TailStream(TailSession file) {
    super(file::end);
    this.file = file;
  }

  @Override
  List<Slice> nextSlices() throws OnceFsException {
    CompletableFuture<List<Slice>> next = pending == null ? file.next() : pending;
    pending = next;
    List<Slice> slices;
    try {
      slices = ExceptionMapper.await(next);
    } catch (Interrupted interrupted) {
      // The pending read is kept, so that the next call gets its bytes.
      throw interrupted;
    } catch (OnceFsException failed) {
      pending = null;
      throw failed;
    }
    pending = null;
    return slices;
  }
}
