package io.oncefs.ops.sim.mirror;

import static io.oncefs.protocol.ChunkRequest.AppendRecord.ANY_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.mirror.MirrorStatus.Activity;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.security.Permission;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Mirrors between simulated clusters, in the cases that random runs do not have. */
class MirrorScenarioTest {

  private static final Slice RECORD = Slice.of(new byte[3]);

  private final SimScheduler scheduler = new SimScheduler(1);

  private Site site(int number) {
    return new Site(scheduler, number);
  }

  /** The failed session's poll of the source's feed still returns. */
  @Test
  void aMirrorThatHasLostItsTargetDoesNotSayThatItIsMirroring() {
    Site east = site(1);
    Site west = site(2);
    east.create("/logs/log");
    List<String> lines = new ArrayList<>();
    var _ =
        new MirrorProcess(
                new MirrorSettings("/logs", "/logs", 0, false),
                new SimHost(scheduler, Site.FAIL),
                east.session(),
                west.session(),
                lines::add,
                lines::add)
            .start();
    west.awaitFollowing("/logs");
    assertEquals(List.of("mirroring /logs to /logs"), lines);

    west.cluster.masters.forEach(each -> each.kill());
    east.until(() -> lines.size() > 1);
    east.pause(5);
    assertTrue(lines.get(lines.size() - 1).startsWith("retrying: target"), lines::toString);
  }

  @Test
  void theCopyOfASnapshotThatAnEarlierVersionMadeIsExempted() {
    Site east = new Site(scheduler, 1);
    Site west = new Site(scheduler, 2);
    east.create("/logs/app/log");
    east.await(east.writer("/logs/app/log").append(RECORD));
    east.change(id -> new FileChange.CreateSnapshot(id, "/logs/monday", "/logs/app"));
    east.change(id -> new FileChange.SetRetention(id, "/logs", new Retention(1_000, 0)));
    west.follow(east, "/logs", false).close();
    west.pause(11);
    EntryState plain =
        new EntryState(
            FileOptions.DEFAULT, Permission.ofNew("", "", true), List.of(), null, null, null);
    List<MirrorStep> steps =
        List.of(
            new MirrorStep.Attach(
                1, "/logs", west.status("/logs").progress().position(), false, null),
            new MirrorStep.PlaceDirectory("/monday", "", plain, false));
    steps.forEach(each -> west.change(id -> new MirrorChange(id, "/logs", 1, List.of(each))));
    west.pause(11);

    west.follow(east, "/logs", false);
    west.await(west.promote("/logs"));
    west.pause(10);
    assertEquals(0, west.await(west.stat("/logs/monday/log")).firstOffset());
    assertEquals(3, west.await(west.stat("/logs/app/log")).firstOffset());
  }

  @Test
  void aCopyGetsTheRetentionThatItsSourceInherits() {
    Site east = site(1);
    Site west = site(2);
    Site north = site(3);
    east.create("/teams/logs/log");
    Retention first = new Retention(0, 1L << 30);
    east.change(id -> new FileChange.SetRetention(id, "/teams", first));
    west.create("/teams/other");
    west.change(id -> new FileChange.SetRetention(id, "/teams", new Retention(1_000, 0)));
    west.follow(east, "/teams/logs", false);
    assertEquals(first, west.ownRetention("/teams/logs"));

    east.change(
        id -> new FileChange.SetPermission(id, "/teams/logs", "alice", "staff", 0b111_000_000));
    west.pause(2);
    assertEquals(first, west.ownRetention("/teams/logs"));

    Retention second = new Retention(0, 1L << 31);
    east.change(id -> new FileChange.SetRetention(id, "/teams", second));
    west.pause(7);
    assertEquals(second, west.ownRetention("/teams/logs"));

    east.change(id -> new FileChange.SetRetention(id, "/teams", null));
    west.pause(7);
    assertNull(west.ownRetention("/teams/logs"));

    north.follow(west, "/teams/logs", false);
    assertNull(
        north.ownRetention("/teams/logs"), "the retention above a mirror does not apply to it");
  }

  @Test
  void aCopyThatCannotHaveTheInheritedRetentionIsExemptFromTheUsersThatItLimits() {
    Site east = site(1);
    Site west = site(2);
    Retention brief = new Retention(5_000, 0);
    for (String each : List.of("/teams/logs/early", "/teams/logs/late", "/teams/logs")) {
      east.create(each + "/log");
      east.change(id -> new FileChange.SetPermission(id, each, "alice", "", 0b111_111_111));
    }
    east.changeAs(
        "alice", id -> new FileChange.SetRetention(id, "/teams/logs", new Retention(60_000, 0)));
    east.changeAs("alice", id -> new FileChange.SetRetention(id, "/teams/logs/early", brief));
    west.follow(east, "/teams/logs", false);
    assertEquals(brief, west.ownRetention("/teams/logs/early"));

    east.change(id -> new FileChange.SetRetention(id, "/teams", new Retention(0, 1L << 30)));
    west.pause(8);
    east.changeAs("alice", id -> new FileChange.SetRetention(id, "/teams/logs/late", brief));
    west.pause(2);
    for (String each : List.of("/teams/logs", "/teams/logs/early", "/teams/logs/late")) {
      assertEquals(Retention.FOREVER, west.ownRetention(each), each);
    }
  }

  @Test
  void aCopyOfAPartOfAMirrorInheritsWithinThatMirror() {
    Site east = site(1);
    Site west = site(2);
    Site north = site(3);
    Retention limit = new Retention(0, 1L << 30);
    east.create("/teams/logs/log");
    east.change(id -> new FileChange.SetRetention(id, "/teams", limit));
    west.follow(east, "/teams", false);
    north.follow(west, "/teams/logs", false);
    assertEquals(limit, north.ownRetention("/teams/logs"));
  }

  @Test
  void aConcatOfAnEmptyFileLeavesSourceAndCopyWithTheSameTime() {
    Site east = site(1);
    Site west = site(2);
    east.create("/logs/log");
    east.create("/empty");
    west.follow(east, "/logs", false);

    east.change(id -> new FileChange.Concat(id, "/logs/log", List.of("/empty"), false));
    west.awaitFollowing("/logs");
    assertEquals(
        east.await(east.stat("/logs/log")).modifiedMillis(),
        west.await(west.stat("/logs/log")).modifiedMillis());
  }

  @Test
  void aCopyKnowsTheWritersOfAnEmptyTailAfterATrim() {
    Site east = site(1);
    Site west = site(2);
    east.create("/logs/log");
    AppendSession before = east.writer("/logs/log");
    east.await(before.append(RECORD));
    east.await(before.append(RECORD));
    east.change(id -> new FileChange.Trim(id, "/logs/log", 6));
    east.writer("/logs/log");

    west.follow(east, "/logs", false);
    west.await(west.promote("/logs"));
    AppendSession after = west.writer("/logs/log");
    assertEquals(2, after.lastSequence());
    for (long sequence : List.of(1L, 2L)) {
      assertEquals(Kind.RECORD_TRIMMED, west.failureOf(after.resolve(sequence)));
      assertEquals(Kind.RECORD_TRIMMED, west.failureOf(after.append(sequence, RECORD, ANY_LENGTH)));
    }
    assertEquals(6, west.await(after.append(RECORD)).offset());
  }

  @Test
  void aDirectoryThatMovesInIsUnavailableUntilItIsComplete() {
    Site east = site(1);
    Site west = site(2);
    east.create("/logs/old");
    east.commit("job", 4, 1_000, east.create("/new/a"), east.create("/new/b"));
    MirrorSettings slow = new MirrorSettings("/logs", "/logs", 1, false);
    MirrorProcess first = west.mirror(east, slow);
    west.awaitFollowing("/logs");
    east.rename("/new", "/logs/new");
    west.pause(5);

    assertEquals(Activity.COPYING, west.status("/logs").activity());
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(west.promote("/logs")));
    assertTrue(west.await(west.stat("/logs/new")).directory());
    assertEquals(Kind.UNAVAILABLE, west.failureOf(west.list("/logs/new")));
    assertEquals(Kind.UNAVAILABLE, west.failureOf(west.stat("/logs/new/a")));
    // The outcome of a change is unknown to its client if the deadline ends an attempt.
    Kind refused =
        west.failureOf(
            Script.change(
                west.session(), id -> new FileChange.CreateSnapshot(id, "/snapshot", "/logs")));
    assertTrue(refused == Kind.UNAVAILABLE || refused == Kind.DEADLINE_EXCEEDED, refused::name);
    assertEquals(Kind.NOT_FOUND, west.failureOf(west.stat("/snapshot")));

    first.close();
    west.follow(east, "/logs", false);
    assertEquals(
        1_000, west.await(west.session().length(west.await(west.stat("/logs/new/b")).file())));
    assertEquals(4, west.lastSequence("job"));
  }

  @Test
  void listingsAndWatchersDoNotSeeTheStagingDirectory() {
    Site east = site(1);
    Site west = site(2);
    east.create("/logs/a");
    west.mirror(east, new MirrorSettings("/logs", "/logs", 1, false));
    west.awaitFollowing("/logs");
    west.change(id -> new FileChange.SetFeed(id, "/logs", new Retention(0, 0)));
    FeedPosition start =
        west.await(
                west.session()
                    .ask(
                        new MasterRequest.ReadFeed("/logs", null, null, 1, 0, false),
                        MasterReply.FeedPage.class))
            .next();
    east.create("/large");
    east.await(east.writer("/large").append(Slice.of(new byte[1_000])));
    east.rename("/large", "/logs/large");
    west.pause(5);

    assertEquals(List.of("/logs/a"), west.await(west.list("/logs")));
    MasterRequest read =
        new MasterRequest.ReadFeed(
            "/logs", start, new FeedListing(FeedListing.WATCHED, ""), 100, 0, false);
    assertEquals(
        List.of("/logs/a"),
        west.await(west.session().ask(read, MasterReply.FeedPage.class)).events().stream()
            .map(FeedEvent::path)
            .toList());
  }

  @Test
  void aMirrorOfAMirrorFollowsNamesAndTheirAbortedSequences() {
    Site east = site(1);
    Site west = site(2);
    Site north = site(3);
    FileId file = east.create("/logs/a");
    east.commit("job", 1, 1, file);
    west.follow(east, "/logs", false);
    north.follow(west, "/logs", false);
    east.await(east.begin("job", 2));
    east.commit("job", 3, 1, file);
    east.commit("other", 1, 1, file);
    east.commit("arrived", 7, 1, east.create("/outside"));
    east.rename("/outside", "/logs/b");
    north.awaitFollowing("/logs");

    north.await(north.promote("/logs"));
    assertEquals(
        List.of(3L, 1L, 7L),
        Stream.of("job", "other", "arrived").map(north::lastSequence).toList());
    assertEquals(Kind.PRECONDITION_FAILED, north.failureOf(north.begin("job", 2)));
    assertEquals(State.COMMITTED, north.await(north.begin("job", 1)).state());
  }

  @Test
  void anAbortedSequenceReachesTheCopyAlthoughTheNextCommitIsEmpty() {
    Site east = site(1);
    Site west = site(2);
    FileId file = east.create("/logs/a");
    east.commit("job", 1, 1, file);
    west.follow(east, "/logs", false);
    east.await(east.begin("job", 2));
    east.commit("job", 3, 0);
    east.commit("job", 4, 1, file);
    west.pause(5);

    west.await(west.promote("/logs"));
    assertEquals(4, west.lastSequence("job"));
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(west.begin("job", 2)));
    // A commit without bytes has no event, so the copy does not know whether it was ever begun.
    assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(west.begin("job", 3)));
    assertEquals(State.COMMITTED, west.await(west.begin("job", 1)).state());
  }

  @Test
  void aCopyRefusesTheSequencesWhoseOutcomesItDidNotGet() {
    Site east = site(1);
    Site west = site(2);
    FileId file = east.create("/logs/a");
    east.commit("job", 1, 1, file);
    west.follow(east, "/logs", false);
    long last = NamedCommit.ABORTED_MAX + 5;
    for (long sequence = 2; sequence < last; sequence++) {
      east.await(east.begin("job", sequence));
    }
    east.commit("job", last, 1, file);
    east.commit("job", last + 1, 1, file);
    west.pause(5);

    west.await(west.promote("/logs"));
    assertEquals(last + 1, west.lastSequence("job"));
    for (long sequence = 2; sequence < last; sequence++) {
      assertEquals(Kind.PRECONDITION_FAILED, west.failureOf(west.begin("job", sequence)));
    }
    assertEquals(State.COMMITTED, west.await(west.begin("job", 1)).state());
    assertEquals(State.COMMITTED, west.await(west.begin("job", last)).state());
  }

  /** Returns the old source after a failover that has lost the name "lost". */
  private Site failedOver(Site west) {
    Site east = new Site(scheduler, 1);
    FileId file = east.create("/logs/a");
    east.commit("job", 1, 1, file);
    west.follow(east, "/logs", false);
    west.await(west.promote("/logs"));
    east.commit("lost", 1, 1, file);
    east.commit("unrelated", 5, 1, east.create("/elsewhere"));
    return east;
  }

  @Test
  void aFailbackForgetsWhatOnlyTheOldSourceKnew() {
    Site west = site(2);
    Site east = failedOver(west);
    east.commit("deleted", 1, 1, east.create("/logs/gone"));
    east.await(
        east.session()
            .change(
                id -> new MasterRequest.Delete(id, "/logs/gone", false),
                MasterReply.Deleted.class));
    long prepared = east.await(east.begin("prepared", 1)).id();
    List<NewPart> part =
        List.of(new NewPart(east.await(east.stat("/logs/a")).file(), Limits.CHUNK_BYTES_MIN));
    east.await(
        east.transaction(id -> new TransactionChange.AddTransactionParts(id, prepared, part)));
    east.await(
        east.transaction(
            id -> new TransactionChange.PrepareTransaction(id, prepared, List.of(0L), 600_000)));
    // The old source aborts a sequence that the new one commits.
    east.await(east.begin("job", 2));
    east.await(east.begin("job", 3));
    FileId copy = west.await(west.stat("/logs/a")).file();
    west.commit("job", 2, 1, copy);
    west.commit("job", 3, 1, copy);
    west.commit("job", 4, 1, copy);

    east.rename("/logs", "/logs.old");
    east.follow(west, "/logs", true);
    east.await(east.promote("/logs"));
    assertEquals(
        List.of(0L, 0L, 5L, 4L),
        Stream.of("lost", "deleted", "unrelated", "job").map(east::lastSequence).toList());
    assertEquals(State.OPEN, east.await(east.begin("lost", 1)).state());
    assertEquals(State.OPEN, east.await(east.begin("prepared", 1)).state());
    assertEquals(State.COMMITTED, east.await(east.begin("job", 2)).state());
    assertEquals(
        List.of(),
        east.warnings.stream().filter(each -> each.contains("transaction names")).toList());
  }
}
