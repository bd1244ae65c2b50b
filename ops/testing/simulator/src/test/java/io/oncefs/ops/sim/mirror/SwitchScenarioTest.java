package io.oncefs.ops.sim.mirror;

import static io.oncefs.ops.sim.mirror.Site.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Activity;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The cases of switches and late files that the swarm does not reach, or whose cost it does not
 * check.
 */
class SwitchScenarioTest {
  private static final MirrorSettings LOGS = new MirrorSettings("/logs", "/logs", 0, false);
  private static final MirrorSettings SLOW = new MirrorSettings("/logs", "/logs", 1_000, false);

  private final SimScheduler scheduler = new SimScheduler(1);
  private final Site east = new Site(scheduler, 1);
  private final Site west = new Site(scheduler, 2);

  private SiteSwitch command(Site source, Site target, MirrorSettings settings) {
    return new SiteSwitch(
        settings, new SimHost(scheduler, Site.FAIL), source.session(), target.session());
  }

  private static void append(Site site, String path, String text) {
    site.create(path);
    site.await(site.writer(path).append(Slice.of(text.getBytes(UTF_8))));
  }

  /** Returns the readable bytes of each file below a directory. */
  private static Map<String, String> files(Site site, String directory) {
    return new SiteTree(site.cluster, directory)
        .files(directory).stream()
            .collect(
                Collectors.toMap(
                    SiteTree.File::path,
                    each -> each.content().substring((int) each.firstOffset())));
  }

  private static String read(Site site, String path) {
    return files(site, path).get("");
  }

  private static FileProperties properties(Site site, String path) {
    return site.await(
            site.session()
                .ask(new MasterRequest.GetProperties(path, null), MasterReply.Properties.class))
        .properties();
  }

  @Test
  void aLargeFileDoesNotHoldUpTheOthersAndReplacesItsPredecessorOnlyWhenComplete() {
    append(east, "/logs/report", "old");
    east.change(id -> new FileChange.Concat(id, "/logs/report", List.of(), true));
    west.mirror(east, SLOW);
    west.awaitFollowing("/logs");
    east.create("/logs/.upload");
    for (int i = 0; i < 3; i++) {
      append(east, "/logs/.upload", "x".repeat(10_000));
    }
    east.change(id -> new MasterRequest.Rename(id, "/logs/.upload", "/logs/report", true));
    east.create("/logs/later");
    west.pause(6);

    assertEquals(List.of("/logs/later", "/logs/report"), west.await(west.list("/logs")));
    assertEquals("old", read(west, "/logs/report"));
    assertEquals(List.of("/logs/report"), west.status("/logs").details().incomplete());
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(west.promote("/logs")));
    west.awaitFollowing("/logs");
    assertEquals("x".repeat(30_000), read(west, "/logs/report"));
  }

  @Test
  void aFileThatWasBeingCopiedAtAFailoverIsFrozenByTheNextSwitchover() {
    Site site = new Site(scheduler, 3);
    append(east, "/logs/a", "old");
    site.follow(east, "/logs", false);
    site.await(site.promote("/logs"));
    AppendSession writer = site.writer("/logs/a");
    MirrorStatus.Details promoted = site.status("/logs").details();
    SwitchStep freeze =
        new SwitchStep.Freeze(new SwitchStep.Peer(promoted.cluster(), "/logs", 1), true);
    site.change(id -> new MirrorChange(id, "/logs", promoted.id(), List.of(freeze)));

    assertEquals(Kind.READ_ONLY, site.failureOf(writer.append(Slice.of(new byte[1]))));
    assertEquals("old", read(site, "/logs/a"));
  }

  @Test
  void aForcedPromotionSetsAnIncompleteFileAside() {
    east.create("/logs/first");
    west.mirror(east, SLOW);
    west.awaitFollowing("/logs");
    append(east, "/large", "x".repeat(60_000));
    east.rename("/large", "/logs/large");
    west.pause(6);

    west.change(id -> new MirrorChange(id, "/logs", 0, List.of(new MirrorStep.Promote(true))));
    assertEquals(List.of("/logs/first"), west.await(west.list("/logs")));
    assertEquals(Set.of("/large"), files(west, west.status("/logs").details().diverged()).keySet());
  }

  @Test
  void aFileThatCannotBeStoredIsReportedWhileTheOthersAreCopied() {
    east.create("/logs/full/first");
    west.follow(east, "/logs", false);
    west.change(id -> new FileChange.SetQuota(id, "/logs/full", new Quota(Quota.UNLIMITED, 0)));
    append(east, "/logs/full/first", "held up");
    east.change(id -> new FileChange.Concat(id, "/logs/full/first", List.of(), true));
    append(east, "/logs/other", "copied");
    west.pause(40);

    assertEquals("copied", read(west, "/logs/other"));
    MirrorStatus status = west.status("/logs");
    assertEquals(Activity.FAILING, status.activity());
    assertTrue(status.problem().contains("cannot copy /logs/full/first"), status.problem());
    assertFalse(status.isComplete());

    west.change(id -> new FileChange.SetQuota(id, "/logs/full", null));
    west.awaitFollowing("/logs");
    assertEquals("held up", read(west, "/logs/full/first"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/logs", "/"})
  void aReversalCopiesOnlyWhatTheOldSourceLacks(String root) {
    west.await(
        west.session()
            .change(
                id -> new MasterRequest.Delete(id, "/first", false), MasterReply.Deleted.class));
    String shared = "s".repeat(1_000);
    List<String> paths = List.of("/logs/equal", "/logs/forked", "/logs/trimmed", "/logs/moved");
    paths.forEach(each -> append(east, each, "head"));
    west.follow(east, root, false);
    for (int i = 0; i < 5; i++) {
      paths.forEach(each -> append(east, each, shared));
      west.awaitFollowing(root);
    }
    west.await(west.promote(root));
    append(east, "/logs/forked", "lost");
    append(east, "/logs/new", "only east");
    east.change(id -> new FileChange.Trim(id, "/logs/trimmed", 4));
    append(west, "/logs/forked", "kept");
    west.rename("/logs/moved", "/logs/elsewhere");

    MirrorSettings settings = new MirrorSettings(root, root, 0, false);
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(command(east, west, settings).reverse()));
    east.await(command(west, east, settings).reverse());
    MirrorProcess process = east.mirror(west, settings);
    east.awaitFollowing(root);

    assertEquals(files(west, "/logs"), files(east, "/logs"));
    // The head that only the new source has comes with at most one further batch.
    assertTrue(process.copiedBytes() < 1_100, process.copiedBytes() + " bytes");
    String diverged = east.status(root).details().diverged() + (root.equals("/") ? "/logs" : "");
    assertEquals(Map.of("/forked", "lost", "/new", "only east"), files(east, diverged));
    FileId old = east.await(east.stat(diverged + "/forked")).file();
    assertEquals(
        Kind.READ_ONLY,
        east.failureOf(east.session().appender(old, "w", SimClient.WRITER_SETTINGS)));
    east.await(east.promote(root));
    assertEquals(7, east.writer("/logs/forked").lastSequence());
    assertEquals(Kind.PRECONDITION_FAILED, east.failureOf(command(west, east, settings).reverse()));
  }

  @Test
  void aSwitchoverWaitsForAPreparedTransactionAndFencesAnOpenOne() {
    FileId file = east.create("/logs/a");
    west.follow(east, "/logs", false);
    long prepared = withPart(file, "prepared");
    long open = withPart(file, "open");
    east.await(
        east.transaction(
            id -> new TransactionChange.PrepareTransaction(id, prepared, List.of(0L), 600_000)));

    assertEquals(
        Kind.UNAVAILABLE,
        west.failureOf(command(east, west, LOGS).switchover(5 * SECOND, line -> {})));
    east.await(east.transaction(id -> new TransactionChange.CommitTransaction(id, prepared, null)));
    west.await(command(east, west, LOGS).switchover(5 * SECOND, line -> {}));
    assertEquals(
        Kind.READ_ONLY,
        east.failureOf(
            east.transaction(
                id -> new TransactionChange.CommitTransaction(id, open, List.of(0L)))));
  }

  private long withPart(FileId file, String name) {
    long transaction = east.await(east.begin(name, 1)).id();
    east.await(
        east.transaction(id ->
            new TransactionChange.AddTransactionParts(
                id,
                transaction,
                List.of(new TransactionChange.NewPart(file, Limits.CHUNK_BYTES_MIN)))));
    return transaction;
  }

  @Test
  void aSwitchoverThatTimesOutLeavesTheSourceWritable() {
    append(east, "/logs/a", "one");
    west.follow(east, "/logs", false).close();
    assertEquals(
        Kind.UNAVAILABLE,
        west.failureOf(command(east, west, LOGS).switchover(5 * SECOND, line -> {})));
    append(east, "/logs/a", "two");
    assertEquals("onetwo", read(east, "/logs/a"));
  }

  @Test
  void thePromotionOfAPausedSwitchoverCannotAffectALaterMirror() {
    east.create("/logs/a");
    west.follow(east, "/logs", false);
    long first = west.status("/logs").details().id();
    west.await(command(east, west, LOGS).switchover(30 * SECOND, line -> {}));
    east.follow(west, "/logs", false);
    east.await(command(west, east, LOGS).switchover(30 * SECOND, line -> {}));

    assertEquals(
        Kind.STALE,
        west.failureOf(
            Script.change(
                west.session(),
                id ->
                    new MirrorChange(id, "/logs", first, List.of(new MirrorStep.Promote(false))))));
    assertEquals(Kind.READ_ONLY, west.failureOf(Script.create(west.session(), "/logs/b")));
  }

  @Test
  void aCopiedQuotaAppliesAfterThePromotionAndTheTargetsOwnSettingsStay() {
    append(east, "/logs/tight/a", "more than the quota");
    east.create("/logs/own/a");
    Quota tight = new Quota(10, 1);
    Quota own = new Quota(1_000, Quota.UNLIMITED);
    east.change(id -> new FileChange.SetQuota(id, "/logs/tight", tight));
    west.follow(east, "/logs", false);
    west.change(id -> new FileChange.SetQuota(id, "/logs/own", own));
    east.change(id -> new FileChange.SetQuota(id, "/logs/own", tight));
    west.awaitFollowing("/logs");

    assertEquals("more than the quota", read(west, "/logs/tight/a"));
    assertEquals(
        List.of(tight, own),
        List.of(properties(west, "/logs/tight").quota(), properties(west, "/logs/own").quota()));
    west.await(west.promote("/logs"));
    FileId file = west.await(west.stat("/logs/tight/a")).file();
    assertEquals(
        Kind.QUOTA_EXCEEDED,
        west.failureOf(west.session().appender(file, "w", SimClient.WRITER_SETTINGS)));
  }

  @Test
  void aPolicyWithAKeyThatTheTargetLacksKeepsTheChunksReplicatedAndSurvivesASwitch() {
    east.create("/logs/secret/a");
    west.follow(east, "/logs", false).close();
    west.pause(11);
    Policy wanted = new Policy("archive", 0, false, "logs");
    MirrorStatus status = west.status("/logs");
    EntryState state =
        new EntryState(
            FileOptions.DEFAULT,
            Permission.ofNew("", "", true),
            List.of(),
            null,
            null,
            new EntryState.Extras(null, wanted, null, null));
    for (MirrorStep each :
        List.of(
            new MirrorStep.Attach(
                1, "/logs", status.progress().position(), false, status.details().cluster()),
            new MirrorStep.PlaceDirectory("/secret", "", state, false))) {
      west.change(id -> new MirrorChange(id, "/logs", 1, List.of(each)));
    }

    assertEquals(new Policy(Tier.REPLICATED, 0), properties(west, "/logs/secret").policy());
    FileId directory = west.await(west.stat("/logs/secret")).file();
    assertEquals(
        wanted,
        west.cluster
            .read(rows -> new PropertyIndex(rows).extrasOf(new FileTree(rows).existing(directory)))
            .policy());
  }

  @Test
  void aMirrorOfAnEarlyVersionCanSwitchOnceThisVersionHasRunIt() {
    append(east, "/logs/app/a", "one");
    east.change(id -> new FileChange.CreateSnapshot(id, "/logs/monday", "/logs/app"));
    west.follow(east, "/logs", false).close();
    west.pause(11);
    MirrorStep attach =
        new MirrorStep.Attach(1, "/logs", west.status("/logs").progress().position(), false, null);
    west.change(id -> new MirrorChange(id, "/logs", 1, List.of(attach)));
    assertEquals(
        Kind.UPGRADE_REQUIRED,
        west.failureOf(command(east, west, LOGS).switchover(SECOND, line -> {})));

    west.pause(11);
    west.follow(east, "/logs", false);
    west.await(command(east, west, LOGS).switchover(30 * SECOND, line -> {}));
    assertEquals(
        new SiteTree(east.cluster, "/logs").describe(),
        new SiteTree(west.cluster, "/logs").describe());
  }

  @Test
  void aPromotionDuringTheDrainLeavesTheSourceReadOnlyUntilItIsReversed() {
    append(east, "/logs/a", "one");
    west.follow(east, "/logs", false).close();
    append(east, "/logs/a", "two");
    CompletableFuture<Void> switchover =
        command(east, west, LOGS).switchover(30 * SECOND, line -> {});
    west.pause(2);
    west.await(west.promote("/logs"));

    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(switchover));
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(command(east, west, LOGS).cancel(false)));
    assertEquals(Kind.READ_ONLY, east.failureOf(Script.create(east.session(), "/logs/b")));
    east.await(command(west, east, LOGS).reverse());
    east.follow(west, "/logs", false);
    assertEquals(Map.of("/a", "two"), files(east, east.status("/logs").details().diverged()));
  }

  @Test
  void aSwitchedMirrorDoesNotLowerANameThatWritesElsewhere() {
    east.create("/logs/a");
    west.follow(east, "/logs", false);
    east.commit("billing", 5, 1, east.create("/other"));
    west.await(command(east, west, LOGS).switchover(30 * SECOND, line -> {}));
    east.follow(west, "/logs", false);
    west.commit("billing", 2, 1, west.await(west.stat("/logs/a")).file());
    east.pause(5);

    assertEquals(5, east.lastSequence("billing"));
    assertEquals(Activity.FAILING, east.status("/logs").activity());
  }

  @Test
  void aTreeThatIsTooDeepToSetAsideStaysWritable() {
    east.create("/logs/a");
    west.follow(east, "/logs", false);
    west.await(west.promote("/logs"));
    east.change(id ->
        new MasterRequest.MakeDirectory(
            id, "/logs" + "/d".repeat(Limits.PATH_DEPTH_MAX - 1), true));

    east.failureOf(command(west, east, LOGS).reverse());
    east.await(
        east.session()
            .change(
                id -> new MasterRequest.Delete(id, "/logs/d", true), MasterReply.Deleted.class));
    east.await(command(west, east, LOGS).reverse());
    assertEquals(SwitchStage.REUSING, east.status("/logs").details().stage());
  }

  @Test
  void aProcessEndsAtThePromotionAlthoughItsSourceIsDown() {
    east.create("/logs/a");
    west.follow(east, "/logs", false).close();
    west.await(west.promote("/logs"));
    east.cluster.masters.forEach(SimNode::kill);
    west.await(
        new MirrorProcess(
                LOGS,
                new SimHost(scheduler, Site.FAIL),
                east.session(),
                west.session(),
                line -> {},
                west.warnings::add)
            .start());
    assertEquals(List.of(), west.warnings);
  }

  @Test
  void aSwitchoverSaysWhatItWaitsFor() {
    east.create("/logs/a");
    west.follow(east, "/logs", false).close();
    west.pause(15);
    List<String> lines = new ArrayList<>();
    assertEquals(
        Kind.UNAVAILABLE,
        west.failureOf(command(east, west, LOGS).switchover(8 * SECOND, lines::add)));
    String obstacle =
        " s, while the source stays writable: the mirror is \\d+ s behind, and must be within 10 s";
    assertLinesMatch(List.of("waiting up to 8" + obstacle, "waiting up to 3" + obstacle), lines);
  }

  private void encrypt(String path) {
    Tier tier = new Tier("cold", "", "region", "bucket", "", 1);
    KeyVersion key = east.cluster.keys.addVersion("pii");
    east.await(
        east.session().change(id -> new TierChange.SetTier(id, tier), MasterReply.Deleted.class));
    east.await(
        east.session()
            .change(
                id -> new TierChange.ChangeKey(id, TierChange.ChangeKey.Action.ACTIVATE, key, ""),
                MasterReply.Deleted.class));
    east.create(path);
    east.change(id ->
        new FileChange.SetPolicy(id, path, new FileProperties.Policy("cold", 0, false, "pii")));
  }

  @Test
  void theStatusNamesAKeyThatTheTargetLacks() {
    encrypt("/logs/secret");
    west.follow(east, "/logs", false);
    String warning = west.status("/logs").details().warning();
    assertTrue(
        warning.contains("lacks the key pii, which the source's policy for /logs/secret"), warning);
  }
}
