package io.oncefs.master.ratis.storage;

import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.common.HostPort;
import io.oncefs.common.Id128;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.storage.MasterIdentity.Origin;
import io.oncefs.master.ratis.storage.StorageRefused.Reason;
import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * Manages a master's directory. It holds {@code meta.properties}, {@code raft/GROUP/} with the log,
 * the vote and the snapshots, and {@code tables/} with the state.
 *
 * <p>Ratis silently formats an empty directory, and a voter that has forgotten its vote can help to
 * elect two leaders. So formatting is a separate step here, and only a directory that this step
 * created can be opened.
 */
public final class MasterStorage {
  /**
   * The free space that a start needs: a new log segment, the tables' pending writes, and part of
   * the next snapshot.
   */
  private static final long START_BYTES_MIN = 32L << 20;

  private static final String RAFT = "raft";
  private static final String TABLES = "tables";
  private static final int ID_DIGITS = 8;
  private static final RaftPeerId NO_VOTE = RaftStorageMetadata.getDefault().getVotedFor();

  private final Path directory;
  private final MasterIdentity identity;
  private final Member self;

  private MasterStorage(Path directory, MasterIdentity identity, Member self) {
    // Ratis cannot send a snapshot from a relative path.
    this.directory = directory.toAbsolutePath();
    this.identity = identity;
    this.self = self;
  }

  /**
   * Creates the directory of an initial master, atomically if it does not exist. If it does exist,
   * an interruption leaves contents that are refused later.
   *
   * @param storage a random id
   * @throws StorageRefused if the directory is not empty
   */
  public static MasterIdentity format(
      Path directory, MasterQuorum quorum, Member self, Id128 storage) throws IOException {
    return format(
        directory,
        new MasterIdentity(
            quorum.cluster(), self.id(), quorum.group(), storage, self.address(), Origin.FOUNDER),
        0,
        raft -> InitialVotersFile.in(raft).write(quorum));
  }

  /**
   * Creates the directory of a master that replaces one whose state is lost. It gets a new id, so
   * the old master's votes and acknowledgements are never attributed to it. It has no vote until it
   * is admitted.
   *
   * @param group the Raft group of the current voters
   * @param address host:port of its Raft port
   * @param storage a random id, from which its node id is derived
   */
  public static MasterIdentity formatJoiner(
      Path directory, ClusterId cluster, Id128 group, String address, Id128 storage)
      throws IOException {
    return format(
        directory,
        new MasterIdentity(cluster, idOf(storage), group, storage, address, Origin.JOINER),
        0,
        raft -> {});
  }

  /** Derives the id of a master that is not one of the initial masters. */
  public static NodeId idOf(Id128 storage) {
    return new NodeId("m-" + storage.toString().replace("-", "").substring(0, ID_DIGITS));
  }

  /** Adds files to the Raft group's directory before formatting completes. */
  public interface Content {
    void addTo(Path raftGroup) throws IOException;
  }

  /**
   * Creates a master directory.
   *
   * @param term the initial term; the master has not voted in any later one
   */
  public static MasterIdentity format(
      Path directory, MasterIdentity identity, long term, Content content) throws IOException {
    requireEmpty(directory, identity);
    DurableFiles.make(directory, created -> fill(created, identity, term, content));
    return identity;
  }

  private static void fill(Path directory, MasterIdentity identity, long term, Content content)
      throws IOException {
    Path raft = DataDirectory.create(directory).resolve(RAFT);
    Files.createDirectories(raft);
    try (RaftStorage formatted =
        StorageImplUtils.newRaftStorage(
            raft.resolve(identity.group().toString()).toFile(),
            SizeInBytes.valueOf(0),
            RaftStorage.StartupOption.FORMAT,
            CorruptionPolicy.EXCEPTION)) {
      formatted.initialize();
      if (term > 0) {
        formatted.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, NO_VOTE));
      }
    }
    content.addTo(raft.resolve(identity.group().toString()));
    DurableFiles.forceTree(raft);
    DurableFiles.force(directory);
    DurableFiles.forceParent(directory);
    MetaFile.write(directory, identity);
  }

  private static void requireEmpty(Path directory, MasterIdentity wanted) throws IOException {
    if (DataDirectory.isEmpty(directory)) {
      return;
    }
    if (!MetaFile.existsIn(directory)) {
      throw new StorageRefused(
          Reason.NOT_EMPTY,
          directory,
          "it is not empty, and not a master directory",
          null,
          null,
          "choose another --dir, or move its contents away");
    }
    MasterIdentity found = MetaFile.read(directory);
    boolean same = found.cluster().equals(wanted.cluster()) && found.node().equals(wanted.node());
    throw new StorageRefused(
        same ? Reason.ALREADY_FORMATTED : Reason.NOT_EMPTY,
        directory,
        same ? "it is formatted already" : "it belongs to another master",
        wanted.cluster() + "/" + wanted.node(),
        found.cluster() + "/" + found.node(),
        same ? "oncefs master" : "choose another --dir");
  }

  /** Returns the identity stored in a directory; empty if it is not a master directory. */
  public static Optional<MasterIdentity> identityIn(Path directory) throws IOException {
    return MetaFile.existsIn(directory) ? Optional.of(MetaFile.read(directory)) : Optional.empty();
  }

  /**
   * Whether this directory's master ever learned that it is a voter. If not, nothing that it stored
   * was counted, and it may still be admitted.
   *
   * @throws IOException if that can no longer be determined
   */
  public static boolean wasVoter(Path directory) throws IOException {
    MasterStorage storage = openUnchecked(directory);
    Path raft = storage.raftGroup();
    VoteFile.in(raft).require(directory);
    return VotersFile.in(raft).everListed(storage.identity().node(), raft.resolve("current"));
  }

  /**
   * Opens a directory that {@link #format} created.
   *
   * @throws StorageRefused if it is not the directory of this member
   */
  public static MasterStorage open(Path directory, MasterQuorum quorum, Member self)
      throws IOException {
    DataDirectory.requireNoDanglingLink(directory);
    if (DataDirectory.isEmpty(directory)) {
      throw new StorageRefused(
          Reason.NOT_FORMATTED,
          directory,
          "it is not a formatted master directory",
          null,
          null,
          "for a new cluster: "
              + RecoveryHints.format(directory, quorum, self)
              + "; if a master was here before: "
              + RecoveryHints.replace(directory));
    }
    if (!MetaFile.existsIn(directory)) {
      throw new StorageRefused(
          Reason.META_MISSING,
          directory,
          MetaFile.NAME + " is missing, but it is not empty",
          null,
          null,
          "restore " + MetaFile.NAME + " from a backup, or " + RecoveryHints.replace(directory));
    }
    MasterIdentity identity = MetaFile.read(directory);
    requireEqual(Reason.OTHER_CLUSTER, directory, "cluster", quorum.cluster(), identity.cluster());
    if (identity.address() == null) {
      requireEqual(Reason.OTHER_NODE, directory, "master", self.id(), identity.node());
    } else {
      requireEqual(Reason.OTHER_NODE, directory, "master", self.address(), identity.address());
    }
    MasterStorage storage =
        new MasterStorage(
            directory, identity, new Member(identity.node(), self.host(), self.port()));
    VoteFile.in(storage.raftGroup()).require(directory);
    return storage;
  }

  /**
   * Deletes the unfinished snapshots of a crash, which can be as large as the tables, and then
   * checks that there is enough space to start. The caller must hold the directory's lock.
   *
   * @throws StorageRefused if there is not enough space
   */
  public void requireRoom() throws IOException {
    new SnapshotFiles(raftGroup(), identity.cluster()).cleanUp();
    LogDiskSpace.require(directory, START_BYTES_MIN);
  }

  /**
   * Opens any master's directory without checking its identity. It must not be used to run a
   * master.
   */
  public static MasterStorage openUnchecked(Path directory) throws IOException {
    MasterIdentity identity = MetaFile.read(directory);
    String address = identity.address() == null ? "unknown:1" : identity.address();
    HostPort log = HostPort.parse(address);
    return new MasterStorage(
        directory, identity, new Member(identity.node(), log.host(), log.port()));
  }

  private static void requireEqual(
      Reason reason, Path directory, String subject, Object expected, Object found)
      throws StorageRefused {
    if (!expected.equals(found)) {
      throw new StorageRefused(
          reason,
          directory,
          "it belongs to another " + subject,
          expected.toString(),
          found.toString(),
          "start the " + subject + " it belongs to, or choose another --dir");
    }
  }

  public MasterIdentity identity() {
    return identity;
  }

  /**
   * Returns this master, with the id stored in the directory instead of the one derived from its
   * address.
   */
  public Member self() {
    return self;
  }

  public Path directory() {
    return directory;
  }

  /** Returns the directory of the tables. */
  public Path tables() {
    return directory.resolve(TABLES);
  }

  public Path raft() {
    return directory.resolve(RAFT);
  }

  /**
   * Returns the voters that apply until the log changes them. The list is empty unless this is an
   * initial master, because a later one must learn the voters from the log before it votes.
   *
   * @param quorum the fallback for a directory of an older version, which does not store them
   */
  public List<Member> initialVoters(MasterQuorum quorum) throws IOException {
    return identity.origin() == Origin.FOUNDER
        ? InitialVotersFile.in(raftGroup())
            .read(directory, identity.cluster())
            .orElseGet(quorum::members)
        : List.of();
  }

  public Path raftGroup() {
    return raft().resolve(identity.group().toString());
  }
}
