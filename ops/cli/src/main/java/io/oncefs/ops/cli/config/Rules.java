package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Checks;
import io.oncefs.common.HostPort;
import io.oncefs.common.Limits;
import io.oncefs.common.config.ClientRules;
import io.oncefs.common.config.Finding;
import io.oncefs.common.config.Rule;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.common.config.Validated;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.security.SecuritySettings;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.ops.config.FileConfig;
import io.oncefs.ops.keys.KeySettings;
import io.oncefs.ops.s3.GatewaySettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The type and range of every key, and the constraints between keys. */
final class Rules {
  static final Map<String, Rule> ALL = all();

  private static final String MASTER = "oncefs.master.";

  private final Config config;
  private final List<Finding> findings;

  private Rules(Validated values) {
    this.config = values.config();
    this.findings = new ArrayList<>(values.findings());
  }

  private static Map<String, Rule> all() {
    Map<String, Rule> rules = new HashMap<>(ClientRules.ALL);
    rules.putAll(FileConfig.RULES);
    rules.putAll(TlsSettings.RULES);
    rules.putAll(SecuritySettings.RULES);
    rules.putAll(DaemonSettings.RULES);
    rules.putAll(GatewaySettings.RULES);
    rules.put(VoteTimeouts.KEY, VoteTimeouts.RULE);
    Rule path = Rule.path();
    Rule count = Rule.number(1, Integer.MAX_VALUE);
    Rule mebibyteOrMore = Rule.size(1 << 20, Long.MAX_VALUE);
    add(rules, "oncefs.", Rule.text(), "admin-token", "admin-hosts");
    add(rules, "oncefs.", Rule.flag(), "plaintext");
    add(rules, "oncefs.", path, "log.file");

    String chunkserver = "oncefs.chunkserver.";
    for (String server : List.of(MASTER, chunkserver)) {
      add(rules, server, Rule.text(HostPort::parse), "address");
      add(rules, server, path, "dir");
      add(rules, server, Rule.text(), "bind", "java-options");
      add(rules, server, Rule.rack(), "rack");
      add(rules, server, Rule.duration(1), "heartbeat");
    }

    add(rules, MASTER, Rule.duration(0), "repair-after", "trash", "lock-grace");
    add(rules, MASTER, Rule.duration(1), "lease", "census");
    add(rules, MASTER, Rule.duration(50), "election-timeout-min", "election-timeout-max");
    add(rules, MASTER, count, "copies-per-server");
    add(rules, MASTER, Rule.positive(), "balance-threshold");
    add(rules, MASTER, Rule.number(1, Long.MAX_VALUE), "snapshot-entries");
    add(rules, MASTER, Rule.number(0, Long.MAX_VALUE), "snapshot-keeps-entries");
    add(rules, MASTER, mebibyteOrMore, "tables-cache", "tables-write-buffer", "tables-rows");
    add(rules, MASTER, Rule.path(ArchiveConfig::checkLocation), "archive");
    add(rules, MASTER, Rule.text(ArchiveConfig::checkEndpoint), "archive-endpoint");
    add(rules, MASTER, Rule.text(ArchiveConfig::checkRegion), "archive-region");
    add(rules, MASTER, path, "archive-credentials", "archive-key-file");
    add(rules, MASTER, Rule.duration(100), "archive-interval");
    String defaults = MASTER + "defaults.";
    add(rules, defaults, Rule.number(1, Limits.REPLICATION_MAX), "replication", "minimum-replicas");
    add(rules, defaults, Rule.size(Limits.CHUNK_BYTES_MIN, Limits.CHUNK_BYTES_MAX), "chunk-size");

    add(rules, chunkserver, Rule.text(HostPort::parse), "http");
    add(rules, chunkserver, Rule.text(), "store");
    add(rules, chunkserver, Rule.path(Rules::requireAbsolute), "store-jars");
    add(
        rules,
        chunkserver,
        path,
        "tier-credentials",
        "key-file",
        "vault.token-file",
        "vault.ca-file");
    add(rules, chunkserver, Rule.text(KeySettings::checkAddress), "vault.address");
    add(rules, chunkserver, Rule.text(KeySettings::checkPath), "vault.mount", "vault.namespace");
    add(rules, chunkserver, Rule.size(TierSettings.CACHE_BYTES_MIN, Long.MAX_VALUE), "tier-cache");
    add(rules, chunkserver, Rule.size(0, Long.MAX_VALUE), "memory", "reserve", "capacity");
    Rule rate = Rule.rate(1);
    add(
        rules,
        chunkserver,
        rate,
        "copy-bytes-per-second",
        "scrub-bytes-per-second",
        "tier-bytes-per-second");
    add(rules, chunkserver, count, "copies", "pipeline");
    add(rules, chunkserver, Rule.duration(1), "scrub-gap");
    add(rules, chunkserver, Rule.number(1, 64), "shards", "readers");
    add(rules, chunkserver, mebibyteOrMore, "queue-bytes");
    add(rules, chunkserver, Rule.number(16, Integer.MAX_VALUE), "queue-requests");
    add(rules, chunkserver, Rule.size(256 << 10, Long.MAX_VALUE), "writer-table-bytes");
    return Map.copyOf(rules);
  }

  /** A relative path would depend on the directory of the command that starts the server. */
  private static void requireAbsolute(String path) {
    Checks.argument(Path.of(path).isAbsolute(), "expected an absolute path");
  }

  private static void add(Map<String, Rule> rules, String prefix, Rule rule, String... keys) {
    for (String key : keys) {
      rules.put(prefix + key, rule);
    }
  }

  /** Checks each value, and then the values that constrain each other. */
  static Validated check(Config config, Config reference) {
    Rules rules = new Rules(Validated.of(config, reference, ALL));
    rules.checkPairs();
    return new Validated(rules.config, List.copyOf(rules.findings));
  }

  private void checkPairs() {
    String min = MASTER + "election-timeout-min";
    String max = MASTER + "election-timeout-max";
    require(
        max,
        "must be greater than",
        min,
        () -> config.getDuration(max).compareTo(config.getDuration(min)) > 0);
    String lease = MASTER + "lease";
    String heartbeat = MASTER + "heartbeat";
    require(
        lease,
        "must be at least four times",
        heartbeat,
        () -> config.getDuration(lease).toMillis() >= 4 * config.getDuration(heartbeat).toMillis());
    // Only a warning, because a storage host's file need not have the masters' settings.
    String sent = "oncefs.chunkserver.heartbeat";
    check(
        sent,
        "can keep new replicas from this server, because the masters expect",
        heartbeat,
        false,
        () -> config.getDuration(sent).toMillis() <= 2 * config.getDuration(heartbeat).toMillis());
    String minimum = MASTER + "defaults.minimum-replicas";
    String replication = MASTER + "defaults.replication";
    require(
        minimum,
        "must not exceed",
        replication,
        () -> config.getInt(minimum) <= config.getInt(replication));
  }

  private void require(String key, String relation, String other, BooleanSupplier holds) {
    check(key, relation, other, true, holds);
  }

  private void check(
      String key, String relation, String other, boolean error, BooleanSupplier holds) {
    boolean readable =
        findings.stream()
            .noneMatch(each -> each.error() && List.of(key, other).contains(each.key()));
    if (readable && !holds.getAsBoolean()) {
      findings.add(new Finding(key, describe(key) + " " + relation + " " + describe(other), error));
    }
  }

  private String describe(String key) {
    return Settings.isDefault(config.getValue(key))
        ? key + " = " + config.getValue(key).unwrapped() + " (the default)"
        : Finding.describe(key, config.getValue(key));
  }
}
