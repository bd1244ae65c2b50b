package io.oncefs.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.oncefs.chunk.ChunkConfig;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.MasterConfig;
import io.oncefs.master.security.SecuritySettings;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.keys.KeySettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the value of a key passes validation, and reaches the setting that a server uses. */
class ConfiguredValuesTest {
  private static final Map<String, String> REQUIRED =
      Map.of(
          "oncefs.cluster", new ClusterId(new Id128(1, 2)).toString(),
          "oncefs.masters", "host:9640",
          "oncefs.master.address", "host:9640",
          "oncefs.master.dir", "/master",
          "oncefs.master.jwt.jwks", "/jwks.json",
          "oncefs.master.jwt.issuer", "issuer",
          "oncefs.master.jwt.audience", "audience",
          "oncefs.chunkserver.address", "host:9650",
          "oncefs.chunkserver.dir", "/chunks");

  interface Getter<T> {
    Object of(T settings) throws CommandFailure;
  }

  /** A key with a value, and the setting that it must result in. */
  record Case(String key, String value, Object expected, Getter<Settings> setting) {
    @Override
    public String toString() {
      return key;
    }
  }

  private static Case chunkserver(
      String key, String value, Object expected, Getter<ChunkConfig> setting) {
    return new Case(key, value, expected, all -> setting.of(all.disks().get(0)));
  }

  private static Case master(
      String key, String value, Object expected, Getter<MasterConfig> setting) {
    return new Case(key, value, expected, all -> setting.of(all.master()));
  }

  private static Case vault(String key, String value, Getter<KeySettings> setting) {
    return new Case(key, value, value, all -> setting.of(all.daemon().keys()));
  }

  private static Case archive(String key, String value, Getter<ArchiveConfig> setting) {
    return new Case(key, value, value, all -> setting.of(all.daemon().archive()));
  }

  private static Case jwt(String key, String value, Getter<SecuritySettings.Jwt> setting) {
    return master(key, value, value, it -> setting.of(Objects.requireNonNull(it.security().jwt())));
  }

  static List<Case> chunkserverKeys() {
    return List.of(
        chunkserver("oncefs.chunkserver.copies", "5", 5, it -> it.node().copies().concurrency()),
        chunkserver(
            "oncefs.chunkserver.copy-bytes-per-second",
            "3MiB",
            3L << 20,
            it -> it.node().copies().bytesPerSecond()),
        chunkserver(
            "oncefs.vote-timeout", "3s", 3_000_000_000L, it -> it.node().core().votes().minNanos()),
        chunkserver("oncefs.chunkserver.pipeline", "7", 7, it -> it.node().core().pipelineDepth()),
        chunkserver(
            "oncefs.chunkserver.queue-bytes",
            "24MiB",
            24L << 20,
            it -> it.node().engine().queueBytes()),
        chunkserver(
            "oncefs.chunkserver.queue-requests",
            "5000",
            5_000,
            it -> it.node().engine().queueRequests()),
        chunkserver(
            "oncefs.chunkserver.scrub-bytes-per-second",
            "3MiB",
            3L << 20,
            it -> it.node().scrub().bytesPerSecond()),
        chunkserver(
            "oncefs.chunkserver.scrub-gap",
            "7m",
            Duration.ofMinutes(7).toNanos(),
            it -> it.node().scrub().gapNanos()),
        chunkserver(
            "oncefs.chunkserver.tier-bytes-per-second",
            "3MiB",
            3L << 20,
            it -> it.node().tiers().bytesPerSecond()),
        chunkserver(
            "oncefs.chunkserver.tier-cache",
            "12MiB",
            12L << 20,
            it -> it.node().tiers().cacheBytes()),
        vault("oncefs.chunkserver.vault.address", "https://vault:8200", KeySettings::address),
        vault("oncefs.chunkserver.vault.ca-file", "/vault/ca.pem", KeySettings::caFile),
        vault("oncefs.chunkserver.vault.mount", "team/keys", KeySettings::mount),
        vault("oncefs.chunkserver.vault.namespace", "team", KeySettings::namespace),
        vault("oncefs.chunkserver.vault.token-file", "/vault/token", KeySettings::tokenFile));
  }

  static List<Case> masterKeys() {
    return List.of(
        archive("oncefs.master.archive-credentials", "/keys", ArchiveConfig::credentialsFile),
        archive("oncefs.master.archive-endpoint", "https://store:9000", ArchiveConfig::endpoint),
        archive("oncefs.master.archive-region", "eu-west-3", ArchiveConfig::region),
        new Case(
            "oncefs.master.archive-interval",
            "7s",
            7_000L,
            all -> all.daemon().archive().intervalMillis()),
        master("oncefs.vote-timeout", "3s", 6_000_000_000L, it -> it.votes().maxNanos()),
        master("oncefs.master.bind", "0.0.0.0", "0.0.0.0", MasterConfig::bindHost),
        master("oncefs.master.census", "7m", 420_000L, it -> it.maintenance().censusMillis()),
        master("oncefs.master.copies-per-server", "7", 7, it -> it.maintenance().copiesPerServer()),
        master("oncefs.master.heartbeat", "700ms", 700L, MasterConfig::heartbeatMillis),
        jwt("oncefs.master.jwt.algorithm", "ES384", SecuritySettings.Jwt::algorithm),
        jwt("oncefs.master.jwt.groups-claim", "teams", SecuritySettings.Jwt::groupsClaim),
        jwt("oncefs.master.jwt.user-claim", "email", SecuritySettings.Jwt::userClaim),
        master(
            "oncefs.master.snapshot-entries", "7000", 7_000L, it -> it.snapshots().everyEntries()),
        master(
            "oncefs.master.snapshot-keeps-entries",
            "7000",
            7_000L,
            it -> it.snapshots().keptEntries()),
        master("oncefs.master.tables-cache", "7MiB", 7L << 20, it -> it.memory().blockCacheBytes()),
        master(
            "oncefs.master.tables-write-buffer",
            "7MiB",
            7L << 20,
            it -> it.memory().writeBufferBytes()));
  }

  static List<Case> otherKeys() {
    return List.of(
        new Case(
            "oncefs.gateway.upload-expiry",
            "36h",
            Duration.ofHours(36),
            all -> all.gateway().uploadExpiry()),
        new Case("oncefs.tls.mode", "prefer", "PREFER", all -> all.daemon().tls().mode().name()));
  }

  @ParameterizedTest
  @MethodSource({"chunkserverKeys", "masterKeys", "otherKeys"})
  void aValueReachesItsSetting(Case each) throws CommandFailure {
    Map<String, String> defined = new HashMap<>(REQUIRED);
    assertNotEquals(
        each.expected(), each.setting().of(SettingsLoader.load(null, defined, Map.of())));
    defined.put(each.key(), each.value());
    assertEquals(each.expected(), each.setting().of(SettingsLoader.load(null, defined, Map.of())));
  }
}
