package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileStatus.Access;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Frees the pinned chunk of a finished file, by handing its writer table to an empty chunk.
 *
 * <p>A writable file does that with its next tail. A finished file must not get one, because a
 * writer could append to it. So the empty chunk is the tail of a permanently deleted <em>carrier
 * </em> file, which no client can reach. The leader seals and reclaims it like any deleted file. If
 * the seal shows that it has the table, it replaces the finished file's last chunk.
 */
public final class WriterHandovers {
  private final Counters counters;
  private final Namespace namespace;
  private final Tails tails;
  private final Extents extents;
  private final ChunkIndex index;

  public WriterHandovers(Counters counters, Namespace namespace, Tails tails, Extents extents) {
    this.counters = counters;
    this.namespace = namespace;
    this.tails = tails;
    this.extents = extents;
    this.index = new ChunkIndex(namespace.tables()::table);
  }

  /** Opens the empty chunk, unless the file has nothing to free. */
  public Result start(Command.HandOverWriters command, long nowMillis) {
    FileRow file = namespace.tree().row(command.file());
    if (file == null
        || file.edits().access() != Access.FINISHED
        || file.openTail()
        || index.pinnedBytes(file) == 0
        || namespace.tree().pathOf(file.id()) == null) {
      return new Result.Cleared(0);
    }
    Refused salvaging = index.refusalDuringSalvage(file.id());
    if (salvaging != null) {
      return salvaging;
    }
    if (file.edits().reinstatedLength() != FileLayout.NOT_REINSTATED
        && !index.existing(Objects.requireNonNull(file.lastChunk())).file().equals(file.id())) {
      // The carrier could not be traced to this file. No writer can append to it in any case.
      extents.forgetWriters(file);
      return new Result.Cleared(1);
    }
    List<Replica> replicas =
        tails.chooseReplicas(command.candidates(), file.options().replication());
    if (replicas.size() < file.options().minimumReplicas()) {
      return Tails.tooFewServers(file, replicas.size(), "");
    }
    return open(
        file, new ChunkId(counters.getAndIncrement(Counter.NEXT_CHUNK)), replicas, nowMillis);
  }

  /**
   * Returns the finished file whose writer table a chunk of another file has inherited from this
   * predecessor. Returns null if the chunk is no handover, or comes too late.
   */
  public @Nullable FileRow giverOf(FileId carrier, @Nullable ChunkId predecessor) {
    ChunkRow last = predecessor == null ? null : index.row(predecessor);
    FileRow file = last == null ? null : namespace.tree().row(last.file());
    return file != null
            && !file.id().equals(carrier)
            && file.edits().access() == Access.FINISHED
            && !file.openTail()
            && Objects.equals(file.lastChunk(), predecessor)
            && namespace.tree().isLive(file.id())
            && counters.supports(FeatureLevel.V11)
        ? file
        : null;
  }

  /** Makes a chunk the tail of a new carrier, whose last chunk is that of the finished file. */
  public Result.Tail open(FileRow file, ChunkId id, List<Replica> replicas, long nowMillis) {
    FileRow carrier =
        namespace
            .addDetached(file.options(), nowMillis)
            .withExtents(file.sealedLength(), 0)
            .with(FileEdits.NONE.trimmedTo(file.sealedLength()).with(Access.FINISHED));
    FileRow pinning = extents.pin(carrier, Objects.requireNonNull(file.lastChunk()));
    return tails.link(pinning, id, replicas, Limits.CHUNK_BYTES_MIN);
  }

  /** Completes the handover if this chunk, which was just sealed, belongs to one. */
  public void onSealed(ChunkId chunk) {
    ChunkRow row = index.row(chunk);
    if (row != null
        && !row.isRemoved()
        && row.sealedLength() == 0
        && namespace.isDetached(row.file())) {
      FileRow file = giverOf(row.file(), row.predecessor());
      if (file != null) {
        extents.store(extents.pin(file, chunk));
      }
    }
  }

  /**
   * Returns the carrier of a chunk that was just sealed, if the chunk has bytes; otherwise null. A
   * salvage cannot tell a handover from the first tail of a lost file that was reinstated from a
   * finished one.
   */
  public @Nullable FileRow carrierWithBytes(ChunkId chunk) {
    ChunkRow row = index.row(chunk);
    if (row == null || row.sealedLength() == 0 || !namespace.isDetached(row.file())) {
      return null;
    }
    FileRow file = namespace.tree().existing(row.file());
    return file.edits().access() == Access.FINISHED
            && file.edits().firstOffset() == row.start()
            && counters.supports(FeatureLevel.V12)
        ? file
        : null;
  }
}
