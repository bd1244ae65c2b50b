package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.file.FileStatus;
import java.util.concurrent.TimeUnit;

/** Seals the open tail of a file that needs no further appends. */
final class TailSealer {
  private static final long CLOSE_PAUSE_MILLIS_MAX = 512;

  private final ClusterSession session;
  private final NamespaceClient namespace;

  TailSealer(ClusterSession session, NamespaceClient namespace) {
    this.session = session;
    this.namespace = namespace;
  }

  /**
   * Waits briefly until the file has recorded that its only writer was closed, which happens in the
   * background. A seal that interrupts that record makes the primary open another, empty chunk.
   */
  void awaitWriterClose(FileId file) throws OnceFsException {
    for (long millis = 1; millis <= CLOSE_PAUSE_MILLIS_MAX; millis *= 2) {
      if (!mayRecordClose(file)) {
        return;
      }
      ExceptionMapper.await(session.pause(TimeUnit.MILLISECONDS.toNanos(millis)));
    }
  }

  private boolean mayRecordClose(FileId file) throws OnceFsException {
    try {
      return new FileWriters(session, file)
          .list().stream().anyMatch(each -> each.state() == WriterInfo.State.ACTIVE);
    } catch (QuotaExceeded noTail) {
      // The last chunk is full, and a quota has no room for another one.
      return false;
    }
  }

  void seal(long id) throws OnceFsException {
    FileStatus file = namespace.file(id);
    if (file.openTail()) {
      sealTail(file.file(), file.sealedLength());
    }
  }

  /**
   * Seals the open tail. It would otherwise count against quotas at its full size until it is
   * sealed a day later.
   */
  void sealTail(FileId file, long length) throws OnceFsException {
    MasterRequest.ListChunks last = new MasterRequest.ListChunks(file, length, 1, true);
    ChunkInfo tail =
        ExceptionMapper.await(session.ask(last, MasterReply.Chunks.class))
            .layoutOrPlain()
            .openTail();
    if (tail != null) {
      MasterRequest.SealChunk seal =
          new MasterRequest.SealChunk(
              tail.description().chunk(), SealReason.REQUESTED, null, false);
      ExceptionMapper.await(session.ask(seal, MasterReply.SealDecided.class));
    }
  }
}
