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

  private final List<ChunkReply> replies = new ArrayList<>();
  private final Inbox inbox =
      new Inbox(
          new EngineSettings(1, 1, 1 << 20, MAX),
          new SimHost(new SimScheduler(1), (what, cause) -> {}).clock(),
          EngineMeter.NONE,
          () -> {},
          () -> {});

  @Test
  void limitsQueriesButNotFences() {
    for (int i = 1; i <= MAX; i++) {
      inbox.request(new CommittedLength(new ChunkId(i)), "", replies::add);
    }
    assertEquals(List.of(), replies);
    inbox.request(new CommittedLength(new ChunkId(99)), "", replies::add);
    assertEquals(
        Refused.Code.OVERLOADED, assertInstanceOf(Refused.class, replies.remove(0)).code());
    inbox.request(new Fence(new ChunkId(99)), "", replies::add);
    assertEquals(List.of(), replies);
  }

  private static Append append() {
    Slice bytes = Slice.of(new byte[1]);
    AppendRecord record = new AppendRecord(1, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH);
    WriterId writer = WriterId.random(new Id128(1, 1));
    return new Append(
        new ChunkId(1), writer, new WriterEpoch(0), 0, List.of(record), 0, true, null);
  }

  @Test
  void limitsDirectWritesSeparately() {
    for (int i = 0; i <= MAX; i++) {
      inbox.request(append().preparedTo(Position.ZERO), "", replies::add);
    }
    assertEquals(1, replies.size());
    inbox.request(append(), "", replies::add);
    assertEquals(1, replies.size(), "ordinary appends have their own limit");
  }

  @Test
  void ordinaryAppendsDoNotCrowdOutDirectWrites() {
    Append append = append();
    for (int i = 1; i <= MAX; i++) {
      inbox.request(append, "", replies::add);
    }
    assertEquals(List.of(), replies);
    inbox.request(append.preparedTo(Position.ZERO), "", replies::add);
    inbox.request(new ReturnTurn(new ChunkId(1), Position.ZERO, true), "", replies::add);
    assertEquals(List.of(), replies, "a refusal would end the chunk");
    inbox.request(append, "", replies::add);
    assertEquals(1, replies.size());
  }
}
