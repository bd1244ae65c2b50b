package io.oncefs.ops.security;

import static io.oncefs.ops.security.SecureCluster.mode;
import static io.oncefs.ops.testbed.Contents.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.CursorExpired;
import io.oncefs.client.DirectoryNotEmpty;
import io.oncefs.client.FileInfo;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OutOfSequence;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Retention;
import io.oncefs.client.Transaction;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.CommandResult;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mirrors between two secure clusters with different certificate authorities. */
@Tag("long")
class MirrorTest {
  @RegisterExtension static final SecureCluster EAST = new SecureCluster(1, 2, Map.of());
  @RegisterExtension static final SecureCluster WEST = new SecureCluster(1, 2, Map.of());

  private final OnceFs east = EAST.admin;
  private final OnceFs west = WEST.admin;

  private Mirror mirror(String path) throws IOException {
    return west.mirrorFrom(east, path, path, MirrorOptions.DEFAULT);
  }

  private MirrorInfo status(String path) throws IOException {
    return west.mirrors().stream().filter(each -> each.path().equals(path)).findAny().orElseThrow();
  }

  private static void eventually(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofSeconds(SecureCluster.WAIT_SECONDS))
        .ignoreExceptions()
        .until(condition);
  }

  private void awaitCaughtUp(String path) {
    Instant now = Instant.now();
    eventually(() ->
        status(path).state() == MirrorInfo.State.FOLLOWING
            && status(path).currentAsOf().isAfter(now));
  }

  private void mirrorOnce(String path) throws IOException {
    Mirror mirror = mirror(path);
    try (mirror) {
      awaitCaughtUp(path);
    }
  }

  private static AppendResult append(OnceFs fs, String path, long sequence, String text)
      throws IOException {
    try (Appender appender = fs.appender(path).writer("shipper").open()) {
      return appender.append(sequence, text.getBytes(UTF_8));
    }
  }

  private static void commit(OnceFs fs, long sequence, String text, String... paths)
      throws IOException {
    try (Transaction transaction = fs.transaction("@alice/job", sequence)) {
      for (String each : paths) {
        transaction.append(each, text.getBytes(UTF_8));
      }
      transaction.commit();
    }
  }

  @Test
  void aMirrorWithinOneClusterLeavesTheNamesOfItsSourceAlone() throws IOException {
    west.create("/local/in/log");
    west.transactions().append("local", 7, Map.of("/local/in/log", "one\n".getBytes(UTF_8)));
    west.consumer("idle", "/local/in");

    Mirror local = west.mirrorFrom(west, "/local/in", "/local/copy", MirrorOptions.DEFAULT);
    try (local) {
      awaitCaughtUp("/local/copy");
    }

    Mirror remote = east.mirrorFrom(west, "/local/in", "/remote", MirrorOptions.DEFAULT);
    try (remote) {
      eventually(() -> text(east, "/remote/log").equals("one\n"));
    }
    assertAll(
        () -> assertEquals(7, east.transactions().lastSequence("local")),
        () ->
            assertTrue(
                west.consumers().list().stream()
                    .anyMatch(each -> each.cursor().equals("/local/in/.consumers/idle"))));
  }

  @Test
  void aUsersExpiredFileKeepsItsWritersAndThenGoesAtBothSites() throws IOException {
    OnceFs alice = EAST.user("alice");
    east.mkdirs("/expiring");
    EAST.give("/expiring", "alice", SecureCluster.mode("755"));
    alice.create("/expiring/day/log");
    append(alice, "/expiring/day/log", 7, "one\n");
    alice.finish("/expiring/day/log");
    Mirror mirror = mirror("/expiring");
    try (mirror) {
      alice.setRetention("/expiring", Retention.ofAge(Duration.ofSeconds(1)));
      eventually(() ->
          alice.stat("/expiring/day/log").firstOffset() > 0 && alice.usage().trimmedBytes() == 0);
      try (Appender appender = alice.appender("/expiring/day/log").writer("shipper").open()) {
        assertEquals(7, appender.lastSequence());
      }

      alice.create("/expiring/next-day/log");
      append(alice, "/expiring/next-day/log", 8, "two\n");
      Retention deleting = new Retention(Duration.ofSeconds(1), 0, true);
      alice.setRetention("/expiring", deleting);

      eventually(() -> deleting.equals(west.retentions().get("/expiring")));
      eventually(() -> !east.exists("/expiring/day") && !west.exists("/expiring/day"));
    }
  }

  @Test
  void aReversalWithinOneClusterForgetsNoName() throws IOException {
    west.create("/pair/old/log");
    Mirror local = west.mirrorFrom(west, "/pair/old", "/pair/new", MirrorOptions.DEFAULT);
    try (local) {
      awaitCaughtUp("/pair/new");
      west.transactions().append("pair", 7, Map.of("/pair/old/log", "one\n".getBytes(UTF_8)));
      awaitCaughtUp("/pair/new");
      west.promoteMirrorOfStoppedWriters("/pair/new");
      local.awaitPromotion();
    }

    west.mirrorPair(west, "/pair/new", "/pair/old").reverse(0, problem -> {});

    assertEquals("one\n", text(west, "/pair/new/log"));
    assertEquals(7, west.transactions().lastSequence("pair"));
  }

  /** Copies {@code root/in} to {@code root/copy}, after one commit of the name {@code root-old}. */
  private void mirrorLocallyOnce(String root) throws IOException {
    west.create(root + "/in/log");
    appendAs(root.substring(1) + "-old", root + "/in/log");
    Mirror local = west.mirrorFrom(west, root + "/in", root + "/copy", MirrorOptions.DEFAULT);
    try (local) {
      awaitCaughtUp(root + "/copy");
    }
    assertEquals(List.of(), west.uncopiedTransactionNames(root + "/copy"));
  }

  private void appendAs(String name, String path) throws IOException {
    west.transactions().append(name, 1, Map.of(path, "line\n".getBytes(UTF_8)));
  }

  @Test
  void aPromotionWithinOneClusterNeedsForceIfItLacksANamedCommit() throws IOException {
    mirrorLocallyOnce("/behind");
    appendAs("behind-new", "/behind/in/log");

    assertThrows(
        PreconditionFailed.class, () -> west.promoteMirrorOfStoppedWriters("/behind/copy"));
    assertEquals(List.of("behind-new"), west.uncopiedTransactionNames("/behind/copy"));
    String tls = "-Doncefs.tls.dir=" + WEST.adminDirectory();
    for (CommandResult each :
        List.of(
            WEST.exits(5, "mirror", "promote", tls, "--writers-stopped", "/behind/copy"),
            WEST.exits(5, "mirror", "promote", tls, "--dry-run", "/behind/copy"),
            WEST.exits(0, "mirror", "promote", tls, "--force", "/behind/copy"),
            WEST.exits(
                0,
                "mirror",
                "reverse",
                tls,
                "--from",
                WEST.masters(),
                "/behind/copy",
                "/behind/in"))) {
      assertTrue(each.err().contains("behind-new"), each::err);
      assertFalse(each.err().contains("behind-old"), each::err);
    }
  }

  @Test
  void aForcedPromotionWithinOneClusterMakesNoDuplicateOfAnUncopiedCommit() throws IOException {
    mirrorLocallyOnce("/forced");
    appendAs("forced-new", "/forced/in/log");
    west.promoteMirror("/forced/copy", true);

    assertThrows(OutOfSequence.class, () -> appendAs("forced-new", "/forced/copy/log"));
    appendAs("forced-old", "/forced/in/log");
    assertEquals("line\nline\n", text(west, "/forced/in/log"));
  }

  @Test
  void aPromotedCopyKnowsTheFilesOfEachSequenceAndTheWritersOfAReinstatedFile() throws IOException {
    Map<String, byte[]> first = Map.of("/files/a", "a".getBytes(UTF_8));
    Map<String, byte[]> second = Map.of("/files/b", "b".getBytes(UTF_8));
    east.transactions().append("files", 1, first);
    east.transactions().append("files", 2, first);
    append(east, "/files-saved/log", 1, "one");
    east.createSnapshot("/files-saved", "/files-monday");
    Mirror mirror = mirror("/files");
    try (mirror) {
      awaitCaughtUp("/files");
      east.transactions().append("files", 3, second);
      east.transactions().append("files", 5, first);
      east.clone("/files-monday/log", "/files/log");
      awaitCaughtUp("/files");
      west.promoteMirrorOfStoppedWriters("/files");
    }

    assertTrue(west.transactions().append("files", 1, first).duplicate());
    assertTrue(west.transactions().append("files", 3, second).duplicate());
    assertTrue(west.transactions().append("files", 5, first).duplicate());
    assertThrows(OutOfSequence.class, () -> west.transactions().append("files", 4, first));
    assertThrows(OutOfSequence.class, () -> west.transactions().append("files", 5, second));
    assertEquals(1, west.writers("/files/log").find("shipper").orElseThrow().lastSequence());
  }

  @Test
  void aPromotionWithinOneClusterMayLackOtherChanges() throws IOException {
    mirrorLocallyOnce("/unnamed");
    west.create("/unnamed/in/later");
    west.create("/unnamed/outside");
    appendAs("unnamed-outside", "/unnamed/outside");

    west.promoteMirror("/unnamed/copy", false);

    assertEquals(MirrorInfo.State.PROMOTED, status("/unnamed/copy").state());
  }

  @Test
  void allNamesMayBeUncopiedIfTheFeedCannotTell() throws IOException {
    mirrorLocallyOnce("/blind");
    west.create("/blind/outside");
    appendAs("blind-moved", "/blind/outside");
    List<String> both = List.of("blind-moved", "blind-old");

    west.rename("/blind/outside", "/blind/in/moved");
    assertTrue(west.uncopiedTransactionNames("/blind/copy").containsAll(both));
    west.disableFeed("/blind/in");
    assertTrue(west.uncopiedTransactionNames("/blind/copy").containsAll(both));
    west.delete("/blind/in", true);
    assertTrue(west.uncopiedTransactionNames("/blind/copy").containsAll(both));
  }

  @Test
  void aWriterContinuesOnThePromotedCopy() throws IOException {
    EAST.give("/logs", "alice", mode("750"));
    OnceFs before = EAST.user("alice");
    OnceFs after = WEST.user("alice");
    before.create("/logs/a");
    before.create("/logs/b");
    append(before, "/logs/a", 1, "one ");
    commit(before, 1, "x ", "/logs/a", "/logs/b");
    try (Mirror mirror = mirror("/logs")) {
      awaitCaughtUp("/logs");
      append(before, "/logs/a", 5, "two ");
      commit(before, 2, "y ", "/logs/a", "/logs/b");
      before.setAttribute("/logs/b", "kind", new byte[] {7});
      before.rename("/logs/b", "/logs/c");
      awaitCaughtUp("/logs");

      assertEquals("x y ", text(after, "/logs/c"));
      assertArrayEquals(new byte[] {7}, after.attributes("/logs/c").get("kind"));
      assertEquals(List.of("a", "c"), after.list("/logs").stream().map(FileInfo::name).toList());
      assertThrows(PermissionDenied.class, () -> text(WEST.user("bob"), "/logs/a"));
      assertThrows(ReadOnly.class, () -> after.create("/logs/new"));
      assertThrows(ReadOnly.class, () -> west.rename("/logs", "/elsewhere"));
      assertThrows(ReadOnly.class, () -> commit(after, 3, "z ", "/logs/c"));
      assertThrows(PermissionDenied.class, () -> append(after, "/logs/a", 6, "no "));
      assertThrows(PermissionDenied.class, () -> after.promoteMirror("/logs", false));

      west.promoteMirrorOfStoppedWriters("/logs");
      mirror.awaitPromotion();
    }
    append(before, "/logs/a", 6, "three ");

    AppendResult repeated = append(after, "/logs/a", 5, "two ");
    assertTrue(repeated.duplicate());
    assertEquals(6, repeated.offset());
    commit(after, 2, "y ", "/logs/a", "/logs/c");
    append(after, "/logs/a", 6, "three ");
    assertEquals("one x two y three ", text(after, "/logs/a"));

    commit(before, 3, "lost ", "/logs/a");
    east.rename("/logs", "/logs.old");
    Mirror unmarked = east.mirrorFrom(west, "/logs", "/logs", MirrorOptions.DEFAULT);
    try (unmarked) {
      eventually(
          () -> east.mirrors().stream().anyMatch(each -> each.problem().contains("--failback")));
    }
    try (Mirror back = east.mirrorFrom(west, "/logs", "/logs", new MirrorOptions(0, true))) {
      eventually(() -> {
        east.promoteMirrorOfStoppedWriters("/logs");
        return true;
      });
      back.awaitPromotion();
    }
    commit(before, 3, "again", "/logs/a");
    assertEquals("one x two y three again", text(before, "/logs/a"));
  }

  @Test
  void leavesOutAPathThatIsTooDeepForTheTarget() throws IOException {
    east.mkdirs("/deep" + "/d".repeat(Limits.PATH_DEPTH_MAX - 1));
    east.create("/deep/file");
    east.create("/outside");
    append(east, "/outside", 1, "new");
    Mirror mirror = west.mirrorFrom(east, "/deep", "/dr/deep", MirrorOptions.DEFAULT);
    try (mirror) {
      awaitCaughtUp("/dr/deep");
      east.replace("/outside", "/deep/file");
      eventually(() -> text(west, "/dr/deep/file").equals("new"));
    }
    assertEquals(1, status("/dr/deep").skippedEntries());
    assertThrows(ReadOnly.class, () -> west.rename("/dr", "/elsewhere"));
  }

  @Test
  @Tag("full")
  void reportsTheBytesThatTheSourceDroppedFirst() throws IOException {
    east.create("/gap/log");
    append(east, "/gap/log", 1, "12");
    mirrorOnce("/gap");
    append(east, "/gap/log", 2, "345");
    append(east, "/gap/log", 3, "67");
    east.trim("/gap/log", 5);
    mirrorOnce("/gap");
    assertEquals(3, status("/gap").skippedBytes());
    assertEquals(5, west.stat("/gap/log").firstOffset());
    assertEquals(7, west.stat("/gap/log").length());

    east.disableFeed("/gap");
    assertThrows(CursorExpired.class, mirror("/gap")::awaitPromotion);
    assertTrue(status("/gap").problem().contains("mirror into a new directory"));
  }

  @Test
  void refusesWhatItCannotMirror() throws IOException {
    east.mkdirs("/full");
    west.create("/full/other");
    assertThrows(DirectoryNotEmpty.class, mirror("/full")::awaitPromotion);
    assertThrows(NotFound.class, mirror("/missing")::awaitPromotion);
    assertThrows(
        InvalidArgument.class,
        east.mirrorFrom(east, "/full", "/full/inside", MirrorOptions.DEFAULT)::awaitPromotion);
    assertThrows(
        PermissionDenied.class,
        west.mirrorFrom(EAST.user("bob"), "/full", "/stolen", MirrorOptions.DEFAULT)
            ::awaitPromotion);
    assertThrows(NotFound.class, () -> west.promoteMirror("/full", true));
    assertTrue(east.feeds().stream().noneMatch(each -> each.path().equals("/full")));
    assertFalse(west.exists("/missing") || west.exists("/stolen"));
  }

  @Test
  void theCommandUsesTheTargetsCertificateForTheSourceByDefault() throws Exception {
    east.create("/near/log");
    append(east, "/near/log", 1, "a");
    String tls = "-Doncefs.tls.dir=" + EAST.adminDirectory();
    FutureTask<CommandResult> command =
        new FutureTask<>(
            () -> EAST.exits(0, "mirror", "run", tls, "--from", EAST.masters(), "/near", "/twin"));
    new Thread(command).start();

    eventually(() ->
        command.isDone()
            || east.mirrors().stream()
                .anyMatch(each -> each.path().equals("/twin") && each.complete()));
    if (!command.isDone()) {
      east.promoteMirrorOfStoppedWriters("/twin");
    }

    command.get(SecureCluster.WAIT_SECONDS, TimeUnit.SECONDS);
    assertEquals("a", EAST.read("/twin/log"));
  }

  @Test
  void aSlowFirstCopyIsPromotedOnlyByForce() throws IOException {
    east.create("/slow/large");
    append(east, "/slow/large", 1, "x".repeat(100_000));
    try (Mirror mirror = west.mirrorFrom(east, "/slow", "/slow", new MirrorOptions(1, false))) {
      eventually(() -> status("/slow").state() == MirrorInfo.State.COPYING);
      assertThrows(PreconditionFailed.class, () -> west.promoteMirror("/slow", false));
      west.promoteMirror("/slow", true);
      mirror.awaitPromotion();
    }
    assertEquals(List.of(), west.list("/slow"));
  }
}
