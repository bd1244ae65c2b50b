package io.oncefs.ops.sim.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.ChangeLock;
import io.oncefs.protocol.FileChange.ChangeLock.Action;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.SwitchStep;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The cases of mirrored locks that the swarm does not reach. */
class LockScenarioTest {
  private static final String ROOT = "/top/logs";
  private static final String LOG = ROOT + "/a";
  private static final MirrorSettings LOGS = new MirrorSettings(ROOT, ROOT, 0, false);

  private final SimScheduler scheduler = new SimScheduler(1);
  private final Site east = new Site(scheduler, 1);

  private Site west() {
    east.create(LOG);
    append("both");
    return new Site(scheduler, 2);
  }

  private void append(String text) {
    east.await(east.writer(LOG).append(Slice.of(text.getBytes(UTF_8))));
  }

  private SiteSwitch command(Site source, Site target) {
    return new SiteSwitch(
        LOGS, new SimHost(scheduler, Site.FAIL), source.session(), target.session());
  }

  private static CompletableFuture<FileStatus> lock(
      Site site, String path, Action action, long age) {
    return Script.change(site.session(), id -> new ChangeLock(id, path, action, age));
  }

  private static List<String> locks(Site site, String path) {
    return site
        .await(site.session().ask(new MasterRequest.GetLocks(path), MasterReply.Locks.class))
        .entries()
        .stream()
        .map(each -> each.path() + ": " + each.lock().describe())
        .toList();
  }

  private static CompletableFuture<MasterReply.Deleted> delete(Site site, String path) {
    return site.session()
        .change(id -> new MasterRequest.Delete(id, path, true), MasterReply.Deleted.class);
  }

  @Test
  void theCopyGetsTheLocksFromAboveItsSourceAndLosesThemAgain() {
    Site west = west();
    west.follow(east, ROOT, false);
    east.await(lock(east, "/top", Action.SET, 60_000));
    east.await(lock(east, "/top", Action.FIX, 60_000));
    east.await(lock(east, "/", Action.SET, 120_000));
    west.awaitFollowing(ROOT);
    assertEquals(List.of(ROOT + ": minimum age 2 minutes, fixed at 1 minute"), locks(west, LOG));
    east.await(lock(east, "/", Action.LIFT, 0));
    west.awaitFollowing(ROOT);
    west.await(west.promote(ROOT));
    assertEquals(List.of(ROOT + ": minimum age 1 minute, fixed"), locks(west, LOG));
    assertEquals(Kind.READ_ONLY, west.failureOf(delete(west, LOG)));
  }

  @Test
  void theTargetCannotLockAMirror() {
    Site west = west();
    west.await(lock(west, "/", Action.HOLD, 0));
    assertEquals(
        Kind.READ_ONLY,
        west.failureOf(
            new MirrorProcess(
                    LOGS,
                    new SimHost(scheduler, Site.FAIL),
                    east.session(),
                    west.session(),
                    line -> {},
                    line -> {})
                .start()));
    west.await(lock(west, "/", Action.RELEASE, 0));
    west.follow(east, ROOT, false);
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(lock(west, "/top", Action.HOLD, 0)));
    assertEquals(Kind.READ_ONLY, west.failureOf(lock(west, ROOT, Action.HOLD, 0)));
  }

  @Test
  void anOlderCommandCannotSwitchALockedTreeOver() {
    Site west = west();
    west.follow(east, ROOT, false);
    east.await(lock(east, "/top", Action.HOLD, 0));
    MirrorStatus.Details mirror = west.status(ROOT).details();
    SwitchStep.Freeze freeze =
        new SwitchStep.Freeze(new SwitchStep.Peer(mirror.cluster(), ROOT, mirror.id()), false);
    assertEquals(
        Kind.READ_ONLY,
        east.failureOf(
            Script.change(east.session(), id -> new MirrorChange(id, ROOT, 0, List.of(freeze)))));
  }

  @Test
  void divergedDataStaysWholeUnderALockThatTheNewSourceLacks() {
    Site west = west();
    west.follow(east, ROOT, false);
    west.await(west.promote(ROOT));
    east.await(lock(east, ROOT, Action.SET, 60_000));
    east.await(lock(east, ROOT, Action.FIX, 60_000));
    append("east");
    east.await(command(west, east).reverse());
    east.follow(west, ROOT, false);
    assertEquals(List.of(), locks(east, LOG));
    west.await(delete(west, LOG));
    east.awaitFollowing(ROOT);

    String diverged = east.status(ROOT).details().diverged();
    String old = diverged + "/a";
    east.change(id -> new FileChange.SetRetention(id, diverged, new Retention(1, 0)));
    east.pause(5);
    assertEquals("botheast", new SiteTree(east.cluster, diverged).read("/a"));
    assertEquals(
        List.of(new FileProperties.Attribute("oncefs.diverged-at", Slice.of("4".getBytes(UTF_8)))),
        east.await(
                east.session()
                    .ask(new MasterRequest.GetProperties(old, null), MasterReply.Properties.class))
            .properties()
            .attributes());
    assertEquals(Kind.READ_ONLY, east.failureOf(delete(east, old)));

    east.pause(65);
    east.await(delete(east, old));
    east.await(lock(east, diverged, Action.LIFT, 0));
    east.await(delete(east, diverged));
  }
}
