package io.oncefs.master;

import com.typesafe.config.Config;
import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.common.HostPort;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.master.ratis.snapshot.SnapshotPolicy;
import io.oncefs.master.security.SecuritySettings;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.protocol.file.FileOptions;
import java.nio.file.Path;
import java.util.List;

/**
 * Configures a master process.
 *
 * @param masters host:port of every master's gRPC service; each Raft port is one higher
 * @param address this master's address, which must be one of {@code masters}
 * @param bindHost the local address that its ports are bound to
 * @param directory the data directory; made absolute, because Ratis cannot send a snapshot from a
 *     relative path
 * @param version the software version that it reports
 * @param rack empty if it has none
 */
public record MasterConfig(
    ClusterId cluster,
    List<String> masters,
    String address,
    String bindHost,
    Path directory,
    FileOptions defaults,
    long leaseMillis,
    long heartbeatMillis,
    VoteTimeouts votes,
    MaintenanceSettings maintenance,
    RaftTiming timing,
    SnapshotPolicy snapshots,
    RocksMemory memory,
    String version,
    SecuritySettings security,
    String rack) {
  private static final long RAFT_REQUEST_SECONDS = 3;

  public MasterConfig {
    masters = List.copyOf(masters);
    directory = directory.toAbsolutePath();
    Checks.argument(
        masters.contains(address),
        "oncefs.master.address %s is not among oncefs.masters %s",
        address,
        masters);
  }

  /**
   * Reads the {@code oncefs.*} keys.
   *
   * @throws IllegalArgumentException (or a {@code ConfigException}) naming the invalid key and its
   *     problem
   */
  public static MasterConfig of(Config root, String version) {
    Config config = root.getConfig("oncefs.master");
    String address = required(root, "oncefs.master.address");
    String bind = config.getString("bind");
    return new MasterConfig(
        ClusterId.parse(required(root, "oncefs.cluster")),
        List.of(required(root, "oncefs.masters").split(",", -1)),
        address,
        bind.isEmpty() ? HostPort.parse(address).host() : bind,
        Path.of(required(root, "oncefs.master.dir")),
        new FileOptions(
            config.getInt("defaults.replication"),
            config.getInt("defaults.minimum-replicas"),
            config.getBytes("defaults.chunk-size")),
        config.getDuration("lease").toMillis(),
        config.getDuration("heartbeat").toMillis(),
        VoteTimeouts.of(root),
        new MaintenanceSettings(
            config.getDuration("trash").toMillis(),
            config.getDuration("lock-grace").toMillis(),
            config.getDuration("repair-after").toMillis(),
            config.getInt("copies-per-server"),
            MaintenanceSettings.COPY_SLOTS,
            config.getDuration("census").toMillis(),
            config.getDouble("balance-threshold")),
        new RaftTiming(
            config.getDuration("election-timeout-min"),
            config.getDuration("election-timeout-max"),
            java.time.Duration.ofSeconds(RAFT_REQUEST_SECONDS)),
        new SnapshotPolicy(
            config.getLong("snapshot-entries"), config.getLong("snapshot-keeps-entries")),
        new RocksMemory(
            config.getBytes("tables-cache"),
            config.getBytes("tables-write-buffer"),
            config.getBytes("tables-rows")),
        version,
        SecuritySettings.of(root),
        config.getString("rack"));
  }

  private static String required(Config root, String key) {
    String value = root.getString(key);
    Checks.argument(!value.isEmpty(), "%s is not set; give it with -D%s=... or --config", key, key);
    return value;
  }

  /**
   * Returns a copy with other timing and memory settings, for running several masters in one
   * process.
   */
  public MasterConfig with(RaftTiming changedTiming, RocksMemory changedMemory) {
    return new MasterConfig(
        cluster,
        masters,
        address,
        bindHost,
        directory,
        defaults,
        leaseMillis,
        heartbeatMillis,
        votes,
        maintenance,
        changedTiming,
        snapshots,
        changedMemory,
        version,
        security,
        rack);
  }

  /** Returns the masters as members of the Raft group. */
  public MasterQuorum quorum() {
    return MasterQuorum.of(cluster, masters.stream().map(MasterConfig::logAddress).toList());
  }

  /** Returns this master's entry in {@link #quorum}. */
  public Member self() {
    return quorum().at(logAddress(address)).orElseThrow();
  }

  int port() {
    return HostPort.parse(address).port();
  }

  /** Returns the Raft address of the master with this gRPC address. */
  public static String logAddress(String master) {
    return HostPort.parse(master).above(1).toString();
  }

  /** Returns the gRPC address of the master with this Raft address. */
  static String masterOfLog(String log) {
    return HostPort.parse(log).above(-1).toString();
  }
}
