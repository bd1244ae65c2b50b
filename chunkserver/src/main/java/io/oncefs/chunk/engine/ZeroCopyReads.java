package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.replica.ReplicaView;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileRun;
import io.oncefs.protocol.rpc.ReadAnswer;

/** Answers reads with references to committed bytes in chunk files. */
final class ZeroCopyReads {
  private ZeroCopyReads() {}

  /**
   * Returns false if it cannot answer. {@link ReadOperation} then copies the bytes or reports the
   * error.
   */
  static boolean tryAnswer(ReadExecutor readers, Read request, ReadAnswer answer) {
    try {
      ReplicaView view = readers.viewOf(request.chunk());
      if (view == null || view.diverged() || view.isCopying()) {
        return false;
      }
      long limit = view.servable(request.provenLength());
      FileRun bytes =
          request.offset() < limit
              ? readers.store().lend(request.chunk(), request.offset(), limit, request.max())
              : null;
      if (bytes == null) {
        return false;
      }
      readers.meter().served(bytes.length());
      answer.accept(new ReadBytes(Slice.EMPTY, bytes.crc32c(), limit, view.isSealed()), bytes);
      return true;
    } catch (StoreDamaged | ReadFailed failed) {
      return false;
    }
  }
}
