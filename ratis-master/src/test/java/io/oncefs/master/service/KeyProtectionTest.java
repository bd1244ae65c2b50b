package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which policy a file has after copies and moves. */
class KeyProtectionTest {
  private static final Policy PLAIN = new Policy("3+2", 5);
  private static final Policy RED = new Policy("3+2", 7, false, "red");
  private static final Policy BLUE = new Policy("3+2", 9, false, "blue");
  private static final Policy PLAIN_WITH_RED = new Policy("3+2", 5, false, "red");
  private static final Policy REPLICATED = new Policy(Tier.REPLICATED, 0);

  private MasterCluster cluster;

  private void start() {
    start(new MasterCluster());
  }

  private void start(MasterCluster masters) {
    cluster = masters;
    cluster.create("/first");
    IntStream.rangeClosed(1, 5).forEach(each -> cluster.startServer(each, 1));
    changeKey(TierChange.ChangeKey.Action.ACTIVATE, "red");
    changeKey(TierChange.ChangeKey.Action.ACTIVATE, "blue");
    directory("/plain", PLAIN);
    directory("/plain/red", RED);
    directory("/blue", BLUE);
    cluster.create("/plain/red/f");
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
        .ask(1, new MasterRequest.GetProperties(path, null), MasterReply.Properties.class)
        .properties()
        .policy();
  }

  @Test
  void aCopyKeepsItsKeyUnlessItsPlaceHasOne() {
    start();
    List.of("/copy", "/plain/copy", "/blue/copy").forEach(this::copyTo);
    cluster.create("/plain/whole");
    change(
        id -> new FileChange.Concat(id, "/plain/whole", List.of("/first", "/plain/red/f"), false));

    assertEquals(RED, policyOf("/copy"));
    assertEquals(PLAIN_WITH_RED, policyOf("/plain/copy"));
    assertEquals(BLUE, policyOf("/blue/copy"));
    assertEquals(PLAIN_WITH_RED, policyOf("/plain/whole"));
  }

  @Test
  void aStagedCopyTakesTheKeyOfItsFinalPlaceOrKeepsItsOwn() {
    start();
    for (String each : List.of("/blue/object", "/plain/object")) {
      copyTo("/staged");
      assertEquals("", move("/staged", each));
    }

    assertEquals(BLUE, policyOf("/blue/object"));
    assertEquals("red", policyOf("/plain/object").key());
  }

  @Test
  void aCopyThatReplacesAFileTakesItsPolicyButKeepsAKey() {
    start();
    for (Policy each : List.of(PLAIN, BLUE)) {
      change(id -> new FileChange.SetPolicy(id, "/first", each));
      copyTo("/plain/red/staged");
      move("/plain/red/staged", "/first");
      assertEquals(each.equals(PLAIN) ? PLAIN_WITH_RED : BLUE, policyOf("/first"));
    }
  }

  @Test
  void anAdministratorsPolicyOnACopySurvivesAMove() {
    start();
    copyTo("/copy");
    change(id -> new FileChange.SetPolicy(id, "/copy", RED));
    move("/copy", "/blue/copy");

    assertEquals(RED, policyOf("/blue/copy"));
  }

  @Test
  void aFileWhoseDirectoryWasDeletedComesBackWithItsKey() {
    start();
    cluster.create("/blue/inner/f");
    delete("/blue/inner/f");
    delete("/blue/inner");

    change(id -> new MasterRequest.Undelete(id, "/blue/inner/f", "/back"));

    assertEquals(BLUE, policyOf("/back"));
  }

  @Test
  void aCopyOfAFileWithADestroyedKeyIsNotUploadedInClearText() {
    start();
    changeKey(TierChange.ChangeKey.Action.DESTROY, "red");
    copyTo("/plain/copy");

    assertEquals(PLAIN_WITH_RED, policyOf("/plain/copy"));
  }

  @Test
  void aMovedFileOrDirectoryKeepsItsKeyUnlessItsPlaceHasOne() {
    start();
    cluster.create("/plain/red/tree/inner");

    assertEquals("", move("/plain/red/f", "/plain/f"));
    assertEquals("", move("/plain/red/tree", "/tree"));

    assertEquals(PLAIN_WITH_RED, policyOf("/plain/f"));
    assertEquals(RED, policyOf("/tree/inner"));
    move("/plain/f", "/blue/f");
    assertEquals(BLUE, policyOf("/blue/f"));
  }

  @Test
  void aConcatThatWouldStoreEncryptedBytesInClearIsRefused() {
    start();
    change(id -> new FileChange.SetPolicy(id, "/first", PLAIN));
    MasterRequest concat =
        new FileChange.Concat(cluster.freshRequest(), "/first", List.of("/plain/red/f"), false);

    assertEquals(
        MasterReply.Failed.Code.INVALID, cluster.ask(1, concat, MasterReply.Failed.class).code());
    assertEquals(RED, policyOf("/plain/red/f"));
  }

  @Test
  void belowLevel12AMoveOrSnapshotThatWouldExposeDataWaitsForTheRaise() {
    start(new MasterCluster(List.of(), Map.of(3, FeatureLevel.FLOOR)));
    change(id -> new FileChange.SetPermission(id, "/plain", "alice", "alice", 0b111_000_000));
    CallContext admin =
        CallContext.of("admin", CallContext.Role.ADMIN, List.of(), CallContext.Method.CERTIFICATE);

    for (MasterRequest each :
        List.of(
            new MasterRequest.Rename(cluster.freshRequest(), "/plain/red/f", "/plain/f", false),
            new FileChange.CreateSnapshot(cluster.freshRequest(), "/saved", "/plain/red"))) {
      List<MasterReply> replies = new ArrayList<>();
      cluster.nodes.get(0).handle(admin, each, replies::add);
      cluster.runUntil(() -> !replies.isEmpty());
      assertEquals(
          MasterReply.Failed.Code.UPGRADE_REQUIRED, ((MasterReply.Failed) replies.get(0)).code());
    }
    assertEquals("", move("/plain/red/f", "/blue/f"));
  }

  @Test
  void aConcatLeavesAnAdministratorsPolicyAloneAndSaysSo() {
    start();
    change(id -> new FileChange.SetPolicy(id, "/first", REPLICATED));
    assertEquals(
        "red", change(id -> new FileChange.Concat(id, "/first", List.of("/plain/red/f"), false)));
    assertEquals(REPLICATED, policyOf("/first"));
  }

  @Test
  void aFileThatReplacesACopyDoesNotGetItsKey() {
    start();
    copyTo("/plain/copy");
    move("/first", "/plain/copy");
    assertEquals(PLAIN, policyOf("/plain/copy"));
  }

  @Test
  void aUserWithoutPermissionLearnsNothingAboutTheKey() {
    start();
    change(id -> new FileChange.SetPermission(id, "/plain/red", "alice", "alice", 0b111_000_000));
    List<MasterReply> replies = new ArrayList<>();
    cluster
        .nodes
        .get(0)
        .handle(
            CallContext.of(
                "bob", CallContext.Role.CLIENT, List.of(), CallContext.Method.CERTIFICATE),
            new FileChange.Clone(cluster.freshRequest(), "/copy", "/plain/red/f"),
            replies::add);
    cluster.runUntil(() -> !replies.isEmpty());

    assertEquals(
        MasterReply.Failed.Code.PERMISSION_DENIED, ((MasterReply.Failed) replies.get(0)).code());
  }
}
