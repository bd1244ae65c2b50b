package io.oncefs.chunk.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxTest {
  private static final int MAX = 16;

  private final List<ChunkReply> answers = new ArrayList<>();
  private final Inbox inbox =
      new Inbox(
          new EngineSettings(1, 1, 1 << 20, MAX),
          new SimHost(new SimScheduler(1), (what, cause) -> {}).clock(),
          EngineMeter.NONE,
          () -> {},
          () -> {});

  @Test
  void questionsAreBoundedAndWhatEndsTroubleIsNot() {
    for (int i = 1; i <= MAX; i++) {
      inbox.request(new CommittedLength(new ChunkId(i)), answers::add);
    }
    assertEquals(List.of(), answers);
    inbox.request(new CommittedLength(new ChunkId(99)), answers::add);
    assertEquals(
        Refused.Code.OVERLOADED, assertInstanceOf(Refused.class, answers.remove(0)).code());
    inbox.request(new Fence(new ChunkId(99)), answers::add);
    assertEquals(List.of(), answers);
  }

  private static Append append() {
    Slice bytes = Slice.of(new byte[1]);
    AppendRecord record = new AppendRecord(1, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH);
    WriterId writer = WriterId.random(new Id128(1, 1));
    return new Append(
        new ChunkId(1), writer, new WriterEpoch(0), 0, List.of(record), 0, true, null);
  }

  @Test
  void whatClaimsToBeOfATurnIsBoundedToo() {
    for (int i = 0; i <= MAX; i++) {
      inbox.request(append().preparedTo(Position.ZERO), answers::add);
    }
    assertEquals(1, answers.size());
    inbox.request(append(), answers::add);
    assertEquals(1, answers.size(), "other appends have their own room");
  }

  @Test
  void whatAWriterDoesWhoseTurnItIsIsNotCrowdedOutByOtherAppends() {
    Append append = append();
    for (int i = 1; i <= MAX; i++) {
      inbox.request(append, answers::add);
    }
    assertEquals(List.of(), answers);
    inbox.request(append.preparedTo(Position.ZERO), answers::add);
    inbox.request(new ReturnTurn(new ChunkId(1), Position.ZERO, true), answers::add);
    assertEquals(List.of(), answers, "a refusal would end the chunk");
    inbox.request(append, answers::add);
    assertEquals(1, answers.size());
  }
}
