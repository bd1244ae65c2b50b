package io.oncefs.ops.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.OnceFs;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.gateway.SdkClients;
import io.oncefs.ops.keys.KeyFile;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.runtime.real.SystemEntropy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Checks that the audit log names the user who has ended the encryption of a file, or changed a
 * lock.
 */
@Tag("long")
class KeyAuditTest {
  private static final Path KEY_FILE = Path.of("target", "audited-keys").toAbsolutePath();

  @RegisterExtension
  static final SecureCluster CLUSTER =
      new SecureCluster(1, 5, Map.of("oncefs.chunkserver.key-file", KEY_FILE.toString()));

  @Test
  void aPolicyThatRemovesAKeyIsAuditedAndACopyOrMoveKeepsIt() throws Exception {
    Files.createDirectories(KEY_FILE.getParent());
    Files.deleteIfExists(KEY_FILE);
    new KeyFile(KEY_FILE.toString(), new SystemEntropy()).addVersion("logs");
    try (ChunkInspector masters =
        ChunkInspector.connect(
            CLUSTER.servers.masterAddresses(),
            SecureCluster.credentials(CLUSTER.adminDirectory()),
            problem -> {})) {
      masters.changeTier(id ->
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
    assertEquals("logs", alice.storagePolicy("/home/g").orElseThrow().policy().key());
    CLUSTER.admin.clearStoragePolicy("/home/g");
    assertEquals(
        List.of(
            "result=ok user=\""
                + CLUSTER.admin.whoami().user()
                + "\" op=\"EndEncryption\" target=\"key logs of /home/g\""
                + " detail=\"\""),
        CLUSTER.audit.stream()
            .filter(each -> each.contains("EndEncryption"))
            .map(each -> each.replaceFirst(" from=\\S+", ""))
            .toList());

    assertAConcatGivesNoKeyToOtherData(alice);
    assertNoRewriteEndsInClearText(alice);
  }

  private static void assertAConcatGivesNoKeyToOtherData(OnceFs alice) throws IOException {
    alice.append("/home/written", new byte[1]);
    CLUSTER.admin.create("/home/foreign");
    CLUSTER.admin.chmod("/home/foreign", SecureCluster.mode("666"));
    for (String each : List.of("/home/written", "/home/foreign")) {
      alice.concat(each, List.of(alice.newFile("/home/secret/part").create().path()));
      assertEquals(Optional.empty(), alice.storagePolicy(each));
    }
  }

  private static void assertNoRewriteEndsInClearText(OnceFs alice) throws Exception {
    alice.mkdir("/home/plain");
    CLUSTER.admin.setStoragePolicy(
        "/home/plain", StoragePolicy.erasureCoded(3, 2, Duration.ofDays(1)));
    alice.append("/home/secret/d/f", new byte[1]);
    alice.createSnapshot("/home/secret", "/home/own");
    alice.createSnapshot("/home/secret/d", "/home/inherited");
    AccessKey key = new AccessKeys(CLUSTER.admin).create("alice", List.of());
    try (Gateway gateway = SdkClients.startGateway(CLUSTER);
        S3Client s3 = SdkClients.secure(CLUSTER, gateway, key)) {
      for (String each : List.of("secret/d/f", "own/d/f", "inherited/f")) {
        String message =
            assertThrows(S3Exception.class, () -> copyPart(s3, each, "plain/new/f")).getMessage();
        assertTrue(message.contains("without encryption"), message);
        copyPart(s3, each, "secret/new");
      }
      copyPart(s3, "written", "plain/f");
    }
  }

  private static void copyPart(S3Client s3, String from, String to) {
    String id = s3.createMultipartUpload(it -> it.bucket("home").key(to)).uploadId();
    s3.uploadPartCopy(it ->
        it.sourceBucket("home")
            .sourceKey(from)
            .destinationBucket("home")
            .destinationKey(to)
            .uploadId(id)
            .partNumber(1));
  }

  @Test
  void changesOfLocksAndTheirRefusalsAreAudited() throws Exception {
    CLUSTER.give("/audit", "bob", SecureCluster.mode("700"));
    OnceFs bob = CLUSTER.user("bob");
    bob.append("/audit/log", new byte[1]);
    CLUSTER.admin.locks().set("/audit", Duration.ofDays(30));
    assertThrows(PermissionDenied.class, () -> bob.locks().lift("/audit"));
    assertThrows(ReadOnly.class, () -> bob.delete("/audit/log", false));
    assertEquals(1, bob.locks().list().size());
    assertEquals(List.of(), CLUSTER.user("carol").locks().list());
    for (String each :
        List.of(
            "result=ok.*ChangeLock.*/audit set 30d.*",
            "result=denied.*bob.*ChangeLock.*/audit lift.*",
            ".*bob.*Delete.*/audit is locked.*")) {
      assertTrue(
          CLUSTER.audit.stream().anyMatch(line -> line.matches(each)),
          each + " in " + CLUSTER.audit);
    }
  }
}
