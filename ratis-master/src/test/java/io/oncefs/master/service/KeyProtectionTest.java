package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which policy a file has after copies, moves and the commands of old clients. */
class KeyProtectionTest {
  private static final Policy PLAIN = new Policy("3+2", 5);
  private static final Policy RED = new Policy("3+2", 7, false, "red");
  private static final Policy BLUE = new Policy("3+2", 9, false, "blue");
  private static final Policy PLAIN_WITH_RED = new Policy("3+2", 5, false, "red");
  private static final Policy REPLICATED = new Policy(Tier.REPLICATED, 0);

  private MasterCluster cluster;

  private void start(FeatureLevel level) {
    cluster = new MasterCluster(MasterCluster.MAINTENANCE, Map.of(3, FeatureLevel.V3));
    cluster.create("/first");
    cluster.levels.clear();
    IntStream.rangeClosed(1, 5).forEach(each -> cluster.startServer(each, 1));
    raiseTo(level);
    changeKey(TierChange.ChangeKey.Action.ACTIVATE, "red");
    changeKey(TierChange.ChangeKey.Action.ACTIVATE, "blue");
    directory("/plain", PLAIN);
    directory("/plain/red", RED);
    directory("/blue", BLUE);
    cluster.create("/plain/red/f");
  }

  private void raiseTo(FeatureLevel level) {
    cluster.ask(1, new MasterRequest.RaiseFeatureLevel(level), MasterReply.Noted.class);
  }

  private void changeKey(TierChange.ChangeKey.Action action, String name) {
    cluster.ask(
        1,
        new TierChange.ChangeKey(cluster.freshRequest(), action, new KeyVersion(name, 1), "check"),
        MasterReply.Deleted.class);
  }

  private void directory(String path, Policy policy) {
    change(id -> new MasterRequest.MakeDirectory(id, path, false));
    change(id -> new FileChange.SetPolicy(id, path, policy));
  }

  /** Returns the key whose loss the reply announces. */
  private String change(Function<RequestId, MasterRequest.Change> change) {
    return cluster.ask(1, change.apply(cluster.freshRequest()), MasterReply.Status.class).lostKey();
  }

  private void copyTo(String path) {
    change(id -> new FileChange.Clone(id, path, "/plain/red/f"));
  }

  private String move(String from, String to) {
    return change(id -> new MasterRequest.Rename(id, from, to, true));
  }

  private void delete(String path) {
    cluster.ask(
        1, new MasterRequest.Delete(cluster.freshRequest(), path, true), MasterReply.Deleted.class);
  }

  private Policy policyOf(String path) {
    return cluster
        .ask(1, new MasterRequest.GetProperties(path), MasterReply.Properties.class)
        .properties()
        .policy();
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void aCopyKeepsItsKeyUnlessItsPlaceHasOne(FeatureLevel level) {
    start(level);
    List.of("/copy", "/plain/copy", "/blue/copy").forEach(this::copyTo);
    cluster.create("/plain/whole");
    change(
        id -> new FileChange.Concat(id, "/plain/whole", List.of("/first", "/plain/red/f"), false));

    assertEquals(RED, policyOf("/copy"));
    assertEquals(PLAIN_WITH_RED, policyOf("/plain/copy"));
    assertEquals(BLUE, policyOf("/blue/copy"));
    assertEquals(PLAIN_WITH_RED, policyOf("/plain/whole"));
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void aStagedCopyTakesTheKeyOfItsFinalPlaceOrKeepsItsOwn(FeatureLevel level) {
    start(level);
    for (String each : List.of("/blue/object", "/plain/object")) {
      copyTo("/staged");
      assertEquals("", move("/staged", each));
    }

    assertEquals(BLUE, policyOf("/blue/object"));
    assertEquals("red", policyOf("/plain/object").key());
  }

  @Test
  void aCopyThatReplacesAFileTakesItsPolicyButKeepsAKey() {
    start(FeatureLevel.V10);
    for (Policy each : List.of(PLAIN, BLUE)) {
      change(id -> new FileChange.SetPolicy(id, "/first", each));
      copyTo("/plain/red/staged");
      move("/plain/red/staged", "/first");
      assertEquals(each.equals(PLAIN) ? PLAIN_WITH_RED : BLUE, policyOf("/first"));
    }
  }

  @Test
  void anAdministratorsPolicyOnACopySurvivesAMove() {
    start(FeatureLevel.V10);
    copyTo("/copy");
    change(id -> new FileChange.SetPolicy(id, "/copy", RED));
    move("/copy", "/blue/copy");

    assertEquals(RED, policyOf("/blue/copy"));
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void aFileThatWasDeletedAtLevelNineComesBackWithItsKey(FeatureLevel level) {
    start(FeatureLevel.V9);
    cluster.create("/blue/inner/f");
    delete("/blue/inner/f");
    delete("/blue/inner");
    raiseTo(level);
    change(id -> new MasterRequest.Undelete(id, "/blue/inner/f", "/back"));

    assertEquals(BLUE, policyOf("/back"));
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void aCopyOfAFileWithADestroyedKeyIsNotUploadedInClearText(FeatureLevel level) {
    start(level);
    changeKey(TierChange.ChangeKey.Action.DESTROY, "red");
    copyTo("/plain/copy");

    assertEquals(level == FeatureLevel.V9 ? REPLICATED : PLAIN_WITH_RED, policyOf("/plain/copy"));
  }

  /** Masters of version 0.3.0 remember no lost key for a retry. */
  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void onlyAMoveThatEndsTheEncryptionSaysSo(FeatureLevel level) {
    start(level);
    assertEquals("", move("/plain/red", "/red"));
    assertEquals("", move("/red/f", "/blue/f"));
    MasterRequest.Rename out =
        new MasterRequest.Rename(cluster.freshRequest(), "/blue/f", "/plain/f", false);

    assertEquals("blue", change(id -> out));
    assertEquals(level == FeatureLevel.V9 ? "" : "blue", change(id -> out));
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void anOldClientCannotHaveEncryptedChunksUploadedInClearText(FeatureLevel level) {
    start(level);
    assertOldPolicyRefused("/plain/red", PLAIN);
    assertOldPolicyRefused("/plain/red/f", PLAIN);
    assertOldPolicyRefused("/plain/red", null);
    assertEquals(RED, policyOf("/plain/red/f"));

    assertEquals("", change(id -> new FileChange.SetPolicy(id, "/plain", PLAIN, false)));
    assertEquals("", change(id -> new FileChange.SetPolicy(id, "/plain/red/f", null, false)));
    assertEquals("blue", change(id -> new FileChange.SetPolicy(id, "/blue", REPLICATED, false)));
    assertEquals(
        "red",
        change(
            id ->
                new FileChange.SetPolicy(
                    id, "/plain/red/f", new Policy("3+2", 0, true, ""), false)));
    assertEquals("red", change(id -> new FileChange.SetPolicy(id, "/plain/red", PLAIN, true)));
  }

  private void assertOldPolicyRefused(String path, Policy policy) {
    String message =
        cluster
            .ask(
                1,
                new FileChange.SetPolicy(cluster.freshRequest(), path, policy, false),
                MasterReply.Failed.class)
            .message();
    assertTrue(message.contains("encrypted with the key red"), message);
  }

  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void aConcatLeavesAnAdministratorsPolicyAloneAndSaysSo(FeatureLevel level) {
    start(level);
    change(id -> new FileChange.SetPolicy(id, "/first", REPLICATED));
    assertEquals(
        "red", change(id -> new FileChange.Concat(id, "/first", List.of("/plain/red/f"), false)));
    assertEquals(REPLICATED, policyOf("/first"));
  }

  @Test
  void aConcatWithinADirectoryMakesNoCopy() {
    start(FeatureLevel.V10);
    cluster.create("/plain/red/log");
    change(id -> new FileChange.Concat(id, "/plain/red/log", List.of("/plain/red/f"), true));
    assertEquals("red", move("/plain/red/log", "/log"));
  }

  @Test
  void aFileThatReplacesACopyDoesNotGetItsKey() {
    start(FeatureLevel.V10);
    copyTo("/plain/copy");
    move("/first", "/plain/copy");
    assertEquals(PLAIN, policyOf("/plain/copy"));
  }
}
