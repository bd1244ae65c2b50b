package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.tables.ReadView;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the raise to the floor, which a leader makes by itself, and that by an administrator. */
class FeatureLevelGateTest {
  private static final MasterRequest RAISE =
      new MasterRequest.RaiseFeatureLevel(FeatureLevel.LATEST);
  private static final MasterRequest STAT = new MasterRequest.Stat("/old");
  private static final int PREVIOUS = FeatureLevel.FLOOR.number();

  private MasterCluster cluster;
  private long requests;

  @Test
  void aNewClusterStartsAtTheNewestLevel() {
    cluster = new MasterCluster();

    assertEquals(FeatureLevel.LATEST, level());
  }

  @Test
  void aMasterOfThePreviousReleaseKeepsANewClusterAtTheFloor() {
    cluster = new MasterCluster(List.of(), Map.of(3, FeatureLevel.FLOOR));

    assertEquals(FeatureLevel.FLOOR, level());
    assertRefused(Code.UPGRADE_REQUIRED, "upgrade master m3 at host3:9640", RAISE);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V12")
  void aLeaderRaisesAnOldClusterToTheFloorAndNoFurther(FeatureLevel stored) {
    start(stored, Map.of());
    cluster.lead(2);
    cluster.advance(5_000);

    assertEquals(FeatureLevel.FLOOR, level());
    cluster.ask(3, STAT, MasterReply.Status.class);
  }

  @Test
  void nothingIsServedOrLoggedUntilAnOutdatedMasterIsUpgraded() {
    start(FeatureLevel.V9, Map.of(3, FeatureLevel.V10));
    long entries = cluster.quorum.entries();

    for (MasterRequest each :
        List.of(
            STAT,
            new MasterRequest.WhoAmI(),
            new MasterRequest.MakeDirectory(cluster.freshRequest(), "/new", false))) {
      assertRefused(Code.UPGRADE_REQUIRED, "upgrade master m3 at host3:9640", each);
    }
    assertRefused(Code.UNAVAILABLE, "not ready", MasterCluster.registration(1, 1));
    assertEquals(Code.UNAVAILABLE, cluster.ask(2, STAT, Failed.class).code());
    assertTrue(cluster.nodes.get(0).upgradeStatus().obstacle().contains("upgrade master m3"));
    cluster.advance(600_000);
    assertEquals(entries, cluster.quorum.entries());

    cluster.levels.clear();
    cluster.advance(500);
    cluster.ask(1, STAT, MasterReply.Status.class);
    assertEquals(UpgradeStatus.NONE, cluster.nodes.get(0).upgradeStatus());
  }

  @Test
  void aSilentMasterDelaysOnlyTheRaiseBeyondTheFloor() {
    start(FeatureLevel.V8, Map.of(3, FeatureLevel.V8));
    cluster.unreachable.add(3);
    cluster.advance(500);

    assertEquals(FeatureLevel.FLOOR, level());
    assertRefused(Code.UPGRADE_REQUIRED, "start or remove master m3", RAISE);
  }

  @Test
  void aRaiseWhoseAnswerIsLostStillLetsTheLeaderBegin() {
    start(FeatureLevel.V8, Map.of(3, FeatureLevel.V8));
    cluster.quorum.loseAnswers(1);
    cluster.levels.clear();
    cluster.advance(1_000);

    cluster.create("/new");
  }

  @Test
  void aHiddenRetentionNeedsTheLevelThatCanPauseIt() {
    User admin = new User("admin", List.of(), true, false);
    User alice = new User("alice", List.of(), false, false);
    cluster =
        new MasterCluster(
            List.of(
                new Command.Change(
                    new FileChange.SetPermission(nextRequest(), "/", "", "", 0b111_111_111), admin),
                new Command.Change(
                    new MasterRequest.MakeDirectory(nextRequest(), "/old", false), alice),
                new Command.Change(
                    new FileChange.SetRetention(nextRequest(), "/old", Retention.FOREVER), alice),
                new Command.Change(
                    new FileChange.SetRetention(nextRequest(), "/", new Retention(1, 0)), admin)),
            Map.of(3, FeatureLevel.V11));
    assertRefused(Code.UPGRADE_REQUIRED, "level 12 on: upgrade master m3", STAT);

    cluster.levels.clear();
    cluster.advance(500);
    assertEquals(FeatureLevel.V12, level());
    assertEquals(List.of("/"), cluster.nodes.get(0).upgradeStatus().pausedRetentions());
  }

  @Test
  void aChunkserverBelowTheFloorCanNeitherRegisterNorRenewItsLease() {
    start(FeatureLevel.V10, Map.of());

    assertRefused(Code.UPGRADE_REQUIRED, "masters' version", registration(1, PREVIOUS - 1));
    assertRefused(Code.UPGRADE_REQUIRED, "masters' version", heartbeat(PREVIOUS - 1));
  }

  @Test
  void raisingNeedsEveryChunkserverAndThenKeepsOldOnesOut() {
    start(FeatureLevel.FLOOR, Map.of());
    cluster.ask(1, registration(1, PREVIOUS), MasterReply.Registered.class);
    assertRefused(Code.UPGRADE_REQUIRED, "start or remove chunkserver server1:9650", RAISE);

    cluster.ask(1, heartbeat(PREVIOUS), MasterReply.HeartbeatAnswer.class);
    assertRefused(Code.UPGRADE_REQUIRED, "upgrade chunkserver server1:9650", RAISE);

    cluster.startServer(1, 2);
    cluster.ask(1, RAISE, MasterReply.Noted.class);
    assertEquals(FeatureLevel.LATEST, level());
    assertRefused(
        Code.UPGRADE_REQUIRED,
        "feature level " + FeatureLevel.LATEST.number(),
        registration(3, PREVIOUS));
  }

  private void start(FeatureLevel stored, Map<Integer, FeatureLevel> oldMasters) {
    cluster =
        new MasterCluster(
            List.of(
                new Command.RaiseFeatureLevel(stored),
                new Command.Change(new MasterRequest.MakeDirectory(nextRequest(), "/old", false))),
            oldMasters);
  }

  private RequestId nextRequest() {
    return new RequestId(new Id128(7, 7), ++requests);
  }

  private FeatureLevel level() {
    try (ReadView view = cluster.members.get(0).tables().view()) {
      return Counters.level(view::rows);
    }
  }

  private static MasterRequest registration(long generation, int supportedLevel) {
    return new MasterRequest.RegisterServer(
        MasterCluster.CLUSTER,
        MasterCluster.store(1),
        new Generation(generation),
        0,
        "server1:9650",
        "",
        "",
        null,
        supportedLevel);
  }

  private static MasterRequest heartbeat(int supportedLevel) {
    return new MasterRequest.Heartbeat(
        MasterCluster.CLUSTER,
        MasterCluster.store(1),
        new Generation(1),
        0,
        0,
        0,
        List.of(),
        supportedLevel);
  }

  private void assertRefused(Code code, String words, MasterRequest request) {
    Failed failed = cluster.ask(1, request, Failed.class);
    assertEquals(code, failed.code(), failed.message());
    assertTrue(failed.message().contains(words), failed.message());
  }
}
