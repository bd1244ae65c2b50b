package io.oncefs.master.ratis.snapshot;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.log.CommandApplier;
import io.oncefs.master.ratis.storage.LogRange;
import io.oncefs.master.ratis.storage.LogRecovery;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterIdentity.Origin;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.SnapshotFiles;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.master.ratis.storage.VotersFile;
import io.oncefs.master.ratis.submit.CommandBatch;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Builds the initial state of a new quorum from what a single master still holds.
 *
 * <p>Every entry in its log is applied, including entries that it does not know to be committed.
 * They include everything that it acknowledged as part of a majority, and a command whose outcome
 * was never reported may take effect at any time. Entries that only other masters held are lost, so
 * this recovery never runs automatically.
 *
 * <p>The new quorum has its own group id, so masters of the old quorum cannot take part if they
 * return.
 */
public final class UnsafeRecovery {
  private final MasterStorage survivor;
  private final TableStore tables;
  private final CommandApplier applier;
  private long replayed;
  private boolean entriesMissing;

  /**
   * @param survivor a copy of the master's directory, which the recovery modifies
   * @param tables the tables in that directory
   */
  public UnsafeRecovery(MasterStorage survivor, TableStore tables, CommandApplier applier) {
    this.survivor = survivor;
    this.tables = tables;
    this.applier = applier;
  }

  /** Opens a copy of a master's directory. */
  public static MasterStorage openCopy(Path copy) throws IOException {
    return MasterStorage.openUnchecked(copy);
  }

  /**
   * Holds the position of the recovered state, and the number of log entries that were replayed.
   */
  public record Replay(AppliedPosition position, long replayed) {}

  /**
   * Applies the rest of the log to the tables.
   *
   * @throws StorageRefused if the snapshot, the tables and the log are inconsistent; another source
   *     is then needed
   */
  public Replay replay() throws IOException {
    SnapshotFiles snapshots =
        new SnapshotFiles(survivor.raftGroup(), survivor.identity().cluster());
    new LogRecovery(survivor, tables, snapshots).run();
    LogRange.read(survivor.raftGroup().resolve("current"), this::apply);
    if (entriesMissing) {
      throw new StorageRefused(
          StorageRefused.Reason.LOG_DAMAGED,
          survivor.directory(),
          "the log has a gap: entry " + (tables.applied().index() + 1) + " is missing",
          null,
          null,
          "`oncefs metadata restore --from SOURCE --dir DIR` with another master's directory or a"
              + " backup");
    }
    return new Replay(tables.applied(), replayed);
  }

  private void apply(LogEntryProto entry) {
    AppliedPosition position = new AppliedPosition(entry.getTerm(), entry.getIndex());
    if (!tables.applied().isBehind(position)) {
      return;
    }
    if (position.index() != tables.applied().index() + 1) {
      entriesMissing = true;
      return;
    }
    replayed++;
    tables.apply(
        position,
        () -> {
          if (entry.hasStateMachineLogEntry()) {
            CommandBatch.apply(
                applier, position, entry.getStateMachineLogEntry().getLogData().toByteArray());
          }
        });
  }

  /**
   * Creates the directory of the new quorum's first master from the current tables.
   *
   * @param address host:port of its Raft port
   * @param group a random id
   * @param storage a random id
   */
  public static MasterIdentity formatFirstMaster(
      Path directory,
      ClusterId cluster,
      String address,
      Id128 group,
      Id128 storage,
      TableStore tables)
      throws IOException {
    MasterIdentity identity =
        new MasterIdentity(
            cluster, MasterStorage.idOf(storage), group, storage, address, Origin.SURVIVOR);
    AppliedPosition position = tables.applied();
    return MasterStorage.format(
        directory,
        identity,
        position.term(),
        raft -> {
          VotersFile.in(raft).write(identity, position);
          SnapshotFiles.addFirst(raft, cluster, tables);
        });
  }
}
