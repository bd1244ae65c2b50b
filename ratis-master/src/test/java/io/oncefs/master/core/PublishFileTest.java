package io.oncefs.master.core;

import static io.oncefs.master.core.Fixture.candidate;
import static io.oncefs.master.core.Fixture.position;
import static io.oncefs.master.core.Fixture.status;
import static io.oncefs.master.core.Fixture.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkReservations;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.UnpublishedChunk;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the log entries that reserve and publish the chunks of small files. */
class PublishFileTest {
  private static final int RANGE = 10;

  @RegisterExtension final Fixture state = new Fixture();
  private long first;

  @BeforeEach
  void threeServersAndReservedIds() {
    for (int store = 1; store <= 3; store++) {
      state.register(store, 1);
    }
    first = reserve();
  }

  private long reserve() {
    return ((Result.Planned) state.apply(new Command.ReserveChunks(RANGE))).id().value();
  }

  private PutFile put(String path) {
    return new PutFile(
        state.freshRequest(),
        path,
        Fixture.THREE,
        true,
        List.of(),
        null,
        false,
        null,
        Slice.EMPTY,
        0,
        0);
  }

  private Result publish(PutFile put, long chunk, Integer... stores) {
    List<Candidate> replicas = Stream.of(stores).map(each -> candidate(each, 1)).toList();
    return state.apply(
        new Command.PublishFile(
            put, null, new UnpublishedChunk(new ChunkId(chunk), position(2, 5), replicas)));
  }

  private Result dropOrphan(long chunk) {
    return state.apply(new Command.DropOrphans(store(1), List.of(new ChunkId(chunk))));
  }

  private long garbage() {
    return state.read(Counts::of).garbageCopies();
  }

  private static void assertRefused(Code code, Result result) {
    assertEquals(code, assertInstanceOf(Result.Refused.class, result).code());
  }

  @Test
  void aPublishedChunkIsSealedAndIsNoOrphan() {
    FileStatus file = status(publish(put("/d/f"), first, 1, 2, 3));

    assertEquals(new Result.Cleared(0), dropOrphan(first));
    assertFalse(file.openTail());
    assertEquals(5, state.tail(file.file(), new ChunkId(first)).description().start());
  }

  @Test
  void aChunkThatWasDeletedAsAnOrphanIsNeverPublished() {
    PutFile put = put("/f");
    dropOrphan(first);
    reserve();

    assertRefused(Code.UNAVAILABLE, publish(put, first, 1, 2, 3));
    assertEquals(5, status(publish(put, first + 1, 1, 2, 3)).sealedLength());
  }

  @Test
  void aRetryGetsTheFirstAnswerAndOnlyItsOwnChunkIsDeleted() {
    PutFile put = put("/f");
    Result answer = publish(put, first, 1, 2, 3);

    assertEquals(answer, publish(put, first, 1, 2, 3));
    assertEquals(0, garbage());
    assertEquals(answer, publish(put, first + 1, 1, 2));
    assertEquals(2, garbage());
  }

  @Test
  void theChunkOfARefusedPutIsDeletedAndEarlierIdsStayReserved() {
    state.create("/f");

    assertRefused(Code.ALREADY_EXISTS, publish(put("/f"), first + 1, 1, 2, 3));
    assertEquals(3, garbage());
    assertEquals(5, status(publish(put("/g"), first, 1, 2, 3)).sealedLength());
  }

  @Test
  void aReplicaOnADecommissioningServerDoesNotCount() {
    PutFile put = put("/f");
    state.apply(new Command.AssignDuty(store(3), AdminState.LEAVING, 0));
    assertRefused(Code.UNAVAILABLE, publish(put, first, 1, 3));
    state.apply(new Command.AssignDuty(store(3), AdminState.IN_SERVICE, 0));

    assertEquals(2, garbage());
    assertRefused(Code.UNAVAILABLE, publish(put, first, 1, 3));
  }

  @Test
  void onlyTheLastTwoRangesAreReserved() {
    reserve();
    assertEquals(5, status(publish(put("/f"), first, 1, 2)).sealedLength());
    long third = reserve();

    assertRefused(Code.UNAVAILABLE, publish(put("/g"), first + 1, 1, 2));
    assertRefused(Code.UNAVAILABLE, publish(put("/g"), third + RANGE));
  }

  @Test
  void aRestoreKeepsWhatTheLostMastersMayHavePublished() {
    state.restore();

    assertEquals(new Result.Cleared(0), dropOrphan(first));
    boolean reserved =
        state.read(rows -> ChunkReservations.isReserved(rows, new ChunkId(first + 1)));
    assertFalse(reserved);
  }
}
