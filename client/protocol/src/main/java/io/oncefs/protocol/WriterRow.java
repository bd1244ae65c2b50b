package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a file keeps for one writer.
 *
 * @param nonce the nonce of the open that raised the epoch, so that a repeat gets the same reply; 0
 *     for an anonymous writer
 * @param lastSequence the highest recorded sequence; 0 if none
 * @param ackedThrough the client has received the results up to this sequence, so the row drops
 *     them
 * @param lastChunk the chunk that holds {@code lastSequence}; null if none
 * @param results the newest unconfirmed results by ascending sequence, at most {@link
 *     io.oncefs.common.Limits#WRITER_WINDOW_MAX}. Older ones are found by searching the chunks.
 * @param idleMillis a lower bound of the writer's idle time when the row was created. Servers
 *     exchange ages, never timestamps.
 */
public record WriterRow(
    WriterId writer,
    Life life,
    WriterEpoch epoch,
    long nonce,
    long lastSequence,
    long ackedThrough,
    @Nullable ChunkId lastChunk,
    List<RecordedResult> results,
    long idleMillis) {

  /** The lifecycle state of a writer. */
  public enum Life {
    ACTIVE(1),
    /** An anonymous writer that has closed. */
    CLOSED(2),
    /** The tombstone of a named writer that was removed. */
    EXPIRED(3);

    private final int code;

    Life(int code) {
      this.code = code;
    }

    /** Returns the number that digests and stored rows use for this state. It never changes. */
    public int code() {
      return code;
    }
  }

  public WriterRow {
    results = List.copyOf(results);
  }

  Digest foldInto(Digest digest) {
    Digest folded =
        digest
            .with(writer.hash64())
            .with(life.code())
            .with(epoch.value())
            .with(nonce)
            .with(lastSequence)
            .with(ackedThrough)
            .with(lastChunk == null ? 0 : lastChunk.value())
            .with(idleMillis);
    for (RecordedResult each : results) {
      folded = each.foldInto(folded);
    }
    return folded;
  }
}
