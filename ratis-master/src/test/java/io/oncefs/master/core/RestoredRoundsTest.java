package io.oncefs.master.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.command.RoundVote;
import io.oncefs.master.model.command.UncommittedParts;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests rounds of small transactions in a chunk that was open before a metadata restore. */
class RestoredRoundsTest {
  @RegisterExtension final Fixture state = new Fixture();
  private FileId file;
  private ChunkId tail;

  @BeforeEach
  void restoreWithAnOpenChunk() {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.FLOOR));
    IntStream.rangeClosed(1, 3).forEach(store -> state.register(store, 1));
    file = state.create("/d/f");
    tail = state.tail(file, null).description().chunk();
    state.restore();
    state.apply(new Command.EndSalvage());
  }

  private void sealWithALostRoundAt(long offset) {
    state.apply(
        new Command.Seal(
            tail,
            Fixture.position(5, 100),
            List.of(Fixture.store(1)),
            null,
            null,
            0,
            new UncommittedParts(null, offset),
            TimeMarks.NONE));
  }

  private Result commitIn(ChunkId chunk) {
    Result begun = state.change(id -> new BeginTransaction(id, "", 0, 1_000));
    RoundMember member =
        new RoundMember(
            ((Result.Transaction) begun).status().id(),
            null,
            List.of(new RoundMember.Range(file, 100, 1, "")),
            null);
    return state.apply(new Command.CommitRound(List.of(new RoundVote(chunk, 2)), List.of(member)));
  }

  @Test
  void aRoundCommitsOnlyInTheNextTail() {
    assertInstanceOf(Result.Refused.class, commitIn(tail));
    sealWithALostRoundAt(-1);
    assertEquals(new Result.Cleared(1), commitIn(state.tail(file, tail).description().chunk()));
  }

  @Test
  void aSnapshotThatWaitsForTheChunkIsRolledBackToo() {
    state.change(id -> new CreateSnapshot(id, "/s", "/d"));
    state.apply(new Command.ContinueSnapshot(100));
    FileId copy = state.read(rows -> rows.rows(ChunkTables.AWAITED).get(tail));
    sealWithALostRoundAt(40);
    for (FileId each : List.of(file, copy)) {
      assertEquals(40, state.read(rows -> new FileTree(rows).existing(each)).sealedLength());
    }
  }
}
