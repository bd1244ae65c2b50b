package io.oncefs.master.core.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.common.FileId;
import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.Invariants;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The logged steps of a mirror on its target. */
class MirrorsTest {

  private static final FileId SOURCE = new FileId(77);
  private static final FeedPosition START = new FeedPosition(1, 0, 0);
  private static final EntryState STATE =
      new EntryState(
          Fixture.THREE,
          new Permission("ann", "staff", 0b110_000_000),
          List.of(),
          null,
          null,
          null);

  @RegisterExtension final Fixture state = new Fixture();

  private Result steps(long session, MirrorStep... steps) {
    return state.change(id -> new MirrorChange(id, "/copy", session, List.of(steps)));
  }

  private Result attach(long holder, long session) {
    return steps(session, new MirrorStep.Attach(holder, "/logs", START, false, null));
  }

  private static void assertRefused(Code expected, Result result) {
    assertEquals(expected, assertInstanceOf(Result.Refused.class, result).code());
  }

  private Phase phase() {
    return state.read(rows -> new MirrorIndex(rows).at("/copy").row().phase());
  }

  private FileRow find(String path) {
    return state
        .read(rows -> Optional.ofNullable(new FileTree(rows).walk(new FilePath(path)).found()))
        .orElse(null);
  }

  private void placeFile(boolean incomplete) {
    Fixture.status(
        steps(
            1,
            new MirrorStep.Activate(SOURCE, Fixture.THREE, null),
            new MirrorStep.PlaceFile(SOURCE, "/d/f", STATE, incomplete)));
  }

  @BeforeEach
  void attachTheFirstProcess() {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.V9));
    Fixture.status(attach(10, 1));
  }

  @Test
  void anotherProcessTakesOverOnlyAfterTheLeaseAndFencesTheFirst() {
    state.advance(9_999);
    assertRefused(Code.PRECONDITION_FAILED, attach(20, 2));
    state.advance(1);
    Fixture.status(attach(20, 2));
    assertRefused(
        Code.PRECONDITION_FAILED, steps(1, new MirrorStep.Activate(SOURCE, Fixture.THREE, null)));
    Fixture.status(steps(2, new MirrorStep.Heartbeat(0, "")));
  }

  @Test
  void aSkipLeavesAnEmptyExtentUntilItIsReleased() {
    List.of(1, 2, 3).forEach(each -> state.register(each, 1));
    placeFile(false);
    FileId copy = find("/copy/d/f").id();
    state.seal(state.tail(copy, null).description().chunk(), Fixture.position(2, 0), 1, 2, 3);

    Fixture.status(steps(1, new MirrorStep.Trim(SOURCE, 70, 70)));
    assertEquals(70, find("/copy/d/f").sealedLength());
    assertEquals(1, find("/copy/d/f").chunks());
    assertEquals(List.of(), state.read(Invariants::broken));

    state.apply(new Command.ReleaseExtents(copy, 10));
    assertEquals(0, find("/copy/d/f").chunks());
  }

  @Test
  void aCopyIsPrivateUntilItsDirectoryHasItsOwnState() {
    placeFile(false);
    assertEquals(
        STATE, state.read(rows -> EventRecorder.stateOf(rows, find("/copy/d/f")).with(null)));
    assertEquals(
        0b111_000_000,
        (int)
            state.read(rows ->
                EventRecorder.stateOf(rows, find("/copy/d")).with(null).permission().mode()));
  }

  @Test
  void onlyAPromotionMakesTheTreeWritableAndItEndsTheMirror() {
    placeFile(false);
    assertRefused(Code.READ_ONLY, state.delete("/copy/d/f"));
    assertRefused(Code.PRECONDITION_FAILED, steps(0, new MirrorStep.Promote(false)));
    assertEquals(Phase.COPYING, phase());

    steps(1, new MirrorStep.Progress(START, false), new MirrorStep.Heartbeat(0, ""));
    assertEquals(Phase.FOLLOWING, phase());
    Fixture.status(steps(0, new MirrorStep.Promote(false)));
    assertEquals(Phase.PROMOTED, phase());

    assertRefused(Code.FINISHED, steps(1, new MirrorStep.RemoveFile(SOURCE)));
    assertRefused(Code.FINISHED, attach(10, 3));
    assertInstanceOf(Result.Deleted.class, state.delete("/copy/d/f"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopiedCommitIsADuplicateUnlessThePromotionCutsTheCopyShort(boolean complete) {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.LATEST));
    steps(
        1,
        new MirrorStep.SetNames(
            List.of(new NamedCommit("job", 5, List.of(), "", 1, List.of(SOURCE)))));
    placeFile(false);
    if (complete) {
      steps(1, new MirrorStep.Progress(START, false), new MirrorStep.Heartbeat(0, ""));
    }
    Fixture.status(steps(0, new MirrorStep.Promote(true)));

    for (long sequence : new long[] {1, 5}) {
      Result answer =
          state.change(id -> new TransactionChange.BeginTransaction(id, "job", sequence, 1_000));
      if (complete) {
        assertEquals(
            "/copy/d/f",
            assertInstanceOf(Result.Transaction.class, answer).status().parts().get(0).path());
      } else {
        assertRefused(Code.PRECONDITION_FAILED, answer);
      }
    }
  }

  @Test
  void anIncompleteCopyIsHiddenUntilTheListingEnds() {
    placeFile(true);
    FileRow copy = find("/copy/d/f");
    assertEquals(true, state.read(rows -> new IncompleteCopies(rows).covers(copy)));
    steps(1, new MirrorStep.Progress(START, false));
    steps(1, new MirrorStep.Progress(START.at(1), true));
    assertEquals(false, state.read(rows -> new IncompleteCopies(rows).covers(copy)));
  }

  @Test
  void aTrimBeyondTheEndOfACopyMovesItsStart() {
    placeFile(false);
    steps(1, new MirrorStep.Trim(SOURCE, 500, 500));
    assertEquals(500, find("/copy/d/f").edits().firstOffset());
    assertEquals(
        500L,
        (long) state.read(rows -> new MirrorIndex(rows).at("/copy").row().health().skippedBytes()));
  }
}
