package io.oncefs.master.ratis.snapshot;

import io.oncefs.common.Id128;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterIdentity.Origin;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.SnapshotFiles;
import io.oncefs.master.ratis.storage.VotersFile;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Creates the directories of a new quorum that starts from existing state. The state is written in
 * bulk, which would take days as logged commands.
 *
 * <p>Each initial master gets the same state as its first snapshot, so any of them can lead. The
 * caller must ensure that the states are identical, because nothing compares them.
 */
public final class QuorumBootstrap {
  private QuorumBootstrap() {}

  /**
   * Creates the directory of one initial master. If it is on the same file system as the tables, it
   * shares their immutable files.
   *
   * @param storage a random id
   * @param tables tables with at least one entry applied
   * @throws io.oncefs.master.ratis.storage.StorageRefused if the directory is not empty
   */
  public static MasterIdentity format(
      Path directory, MasterQuorum quorum, Member self, Id128 storage, TableStore tables)
      throws IOException {
    AppliedPosition position = tables.applied();
    return MasterStorage.format(
        directory,
        new MasterIdentity(
            quorum.cluster(), self.id(), quorum.group(), storage, self.address(), Origin.FOUNDER),
        position.term(),
        raft -> {
          VotersFile.in(raft).write(quorum.members(), position);
          SnapshotFiles.addFirst(raft, quorum.cluster(), tables);
        });
  }
}
