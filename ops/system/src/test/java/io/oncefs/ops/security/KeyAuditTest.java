package io.oncefs.ops.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.OnceFs;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.keys.KeyFile;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.runtime.real.SystemEntropy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the audit log names the user who has ended the encryption of a file. */
@Tag("long")
class KeyAuditTest {
  private static final Path KEY_FILE = Path.of("target", "audited-keys").toAbsolutePath();

  @RegisterExtension
  static final SecureCluster CLUSTER =
      new SecureCluster(1, 5, Map.of("oncefs.chunkserver.key-file", KEY_FILE.toString()));

  @Test
  void aMoveThatRemovesAKeyIsAuditedAndACopyKeepsIt() throws Exception {
    Files.createDirectories(KEY_FILE.getParent());
    Files.deleteIfExists(KEY_FILE);
    new KeyFile(KEY_FILE.toString(), new SystemEntropy()).addVersion("logs");
    try (ChunkInspector masters =
        ChunkInspector.connect(
            CLUSTER.servers.masterAddresses(),
            SecureCluster.credentials(CLUSTER.adminDirectory()),
            problem -> {})) {
      masters.changeTier(
          id ->
              new TierChange.ChangeKey(
                  id, TierChange.ChangeKey.Action.ACTIVATE, new KeyVersion("logs", 1), ""));
    }
    CLUSTER.give("/home", "alice", SecureCluster.mode("700"));
    OnceFs alice = CLUSTER.user("alice");
    alice.create("/home/secret/f");
    CLUSTER.admin.setStoragePolicy(
        "/home/secret", StoragePolicy.erasureCoded(3, 2, Duration.ZERO).encrypted("logs"));

    alice.clone("/home/secret/f", "/home/copy");
    alice.rename("/home/secret/f", "/home/secret/g");
    alice.rename("/home/secret/g", "/home/g");

    assertEquals("logs", alice.storagePolicy("/home/copy").orElseThrow().policy().key());
    assertEquals(
        List.of(
            "result=ok user=\"alice\" op=\"EndEncryption\" target=\"key logs of /home/g\" detail=\"\""),
        CLUSTER.audit.stream()
            .filter(each -> each.contains("EndEncryption"))
            .map(each -> each.replaceFirst(" from=\\S+", ""))
            .toList());
  }
}
