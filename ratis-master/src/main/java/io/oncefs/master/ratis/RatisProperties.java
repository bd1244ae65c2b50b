package io.oncefs.master.ratis;

import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.master.ratis.snapshot.SnapshotPolicy;
import io.oncefs.master.ratis.storage.RaftSizes;
import io.oncefs.master.ratis.workaround.GuardedGrpcFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Translates a {@link RatisConfig} into Ratis properties. Every important property is set
 * explicitly, because Ratis' documentation and code disagree on several defaults.
 */
final class RatisProperties {
  /** A generous bound on the bytes that Ratis adds to a command in an entry. */
  private static final int ENTRY_OVERHEAD_BYTES = 64 << 10;

  /** The length field and checksum of an entry in a log segment. */
  private static final int FRAME_BYTES = 8;

  private static final int MIB = 1 << 20;
  private static final long PREALLOCATED_BYTES_MAX = 256 << 10;
  private static final int CACHED_SEGMENTS_MAX = 4;

  /**
   * Pairs of delay and count for retries of failed sends. With the default, a restarted master
   * waits up to 5 s for its leader.
   */
  private static final String APPEND_RETRIES = "10ms,10, 250ms,1000000000";

  private static final int SNAPSHOT_CHUNK_BYTES = MIB;
  private static final int SNAPSHOTS_KEPT = 2;

  /**
   * Effectively disables Ratis' shutdown after a JVM pause. A paused master catches up as it does
   * after a restart.
   */
  private static final Duration CLOSE_THRESHOLD = Duration.ofDays(3_650);

  /**
   * Ratis caches replies for clients that retry. The master never retries with the same call id.
   */
  private static final Duration RETRY_CACHE = Duration.ofSeconds(2);

  /** A joining master gets its vote when it lacks fewer entries than this. */
  private static final int CATCH_UP_GAP_ENTRIES = 100;

  /** A join is abandoned after this many request timeouts. */
  private static final int JOIN_TIMEOUT_REQUESTS = 5;

  private final RaftProperties properties = new RaftProperties();

  private RatisProperties() {}

  static RaftProperties of(RatisConfig config, Path raftDirectory) {
    RatisProperties result = new RatisProperties();
    result.storage(raftDirectory);
    result.timing(config.timing());
    result.firstElection(config);
    result.reads(config.timing());
    result.log(config.sizes(), config.snapshots());
    result.snapshots(config.snapshots());
    result.joining(config.timing());
    result.transport(config);
    return result.properties;
  }

  private void storage(Path raft) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(raft.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(properties, raft.resolve("removed").toFile());
    RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(0));
  }

  private void timing(RaftTiming timing) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(timing.electionMin()));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(timing.electionMax()));
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(timing.request()));
    // A leader throttles its retries only for a follower that it considers slow. Otherwise one that
    // is down keeps a core busy.
    RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, time(timing.electionMax()));
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, APPEND_RETRIES);
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // How long a leader that lost its majority waits before it runs again. The default of 10 s is
    // an outage.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, time(timing.electionMax().multipliedBy(2)));
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, false);
    // A follower that was paused for longer than this waits for the leader again instead of
    // starting an election.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, time(timing.electionMax()));
    RaftServerConfigKeys.setCloseThreshold(properties, time(CLOSE_THRESHOLD));
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(RETRY_CACHE));
  }

  /**
   * A lone master has no leader to wait for, so long election timeouts must not delay its start.
   */
  private void firstElection(RatisConfig config) {
    RaftTiming standard = RaftTiming.server();
    boolean isLong = config.timing().electionMin().compareTo(standard.electionMin()) > 0;
    RaftTiming timing =
        isLong && config.quorum().members().size() == 1 ? standard : config.timing();
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, time(timing.electionMin()));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, time(timing.electionMax()));
  }

  private void reads(RaftTiming timing) {
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Read.setTimeout(properties, time(timing.request()));
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    // Ratis' check does not exclude stale reads, so ReadIndexCheck replaces it.
    RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
    RaftServerConfigKeys.Read.ReadIndex.setType(
        properties, RaftServerConfigKeys.Read.ReadIndex.Type.COMMIT_INDEX);
    RaftServerConfigKeys.Read.ReadAfterWriteConsistent.setWriteIndexCacheExpiryTime(
        properties, time(RETRY_CACHE));
  }

  private void log(RaftSizes sizes, SnapshotPolicy snapshots) {
    int entryBytes = sizes.commandBytesMax() + ENTRY_OVERHEAD_BYTES;
    RaftServerConfigKeys.Log.setUseMemory(properties, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // This would add a log entry for each commit. A new leader finds the commit index without them.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // This would add two threads to an entry's path, for an order that RaftRpcSerializer already
    // keeps.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, size(sizes.segmentBytes()));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, size(Math.min(PREALLOCATED_BYTES_MAX, sizes.segmentBytes())));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, size(entryBytes + FRAME_BYTES));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS_MAX);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, size(sizes.cachedBytes()));
    RaftServerConfigKeys.Log.setQueueElementLimit(properties, sizes.pendingCommands());
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, size(sizes.pendingBytes()));
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, snapshots.keptEntries());
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    // By default, a leader waits a millisecond between two messages to a follower.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, size(entryBytes));
    RaftServerConfigKeys.Write.setElementLimit(properties, sizes.pendingCommands());
    RaftServerConfigKeys.Write.setByteLimit(properties, size(sizes.pendingBytes()));
  }

  private void snapshots(SnapshotPolicy snapshots) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, snapshots.everyEntries());
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
    // The leader sends the files itself. In Ratis 3.3.1, the other mode repeats installs forever.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
        properties, size(SNAPSHOT_CHUNK_BYTES));
  }

  private void joining(RaftTiming timing) {
    RaftServerConfigKeys.setStagingCatchupGap(properties, CATCH_UP_GAP_ENTRIES);
    RaftServerConfigKeys.setStagingTimeout(
        properties, time(timing.request().multipliedBy(JOIN_TIMEOUT_REQUESTS)));
  }

  private void transport(RatisConfig config) {
    int entryBytes = config.sizes().commandBytesMax() + ENTRY_OVERHEAD_BYTES;
    RaftConfigKeys.Rpc.setType(properties, new GuardedGrpcFactory.Type());
    GrpcConfigKeys.Server.setHost(properties, config.bindHost());
    GrpcConfigKeys.Server.setPort(properties, config.self().port());
    GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
    GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(
        properties, time(config.timing().request()));
    GrpcConfigKeys.setMessageSizeMax(
        properties, size(Math.max(entryBytes, SNAPSHOT_CHUNK_BYTES) + 2L * MIB));
    GrpcConfigKeys.setFlowControlWindow(properties, size(MIB));
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static SizeInBytes size(long bytes) {
    return SizeInBytes.valueOf(bytes);
  }
}
