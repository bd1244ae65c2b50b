package io.oncefs.wire.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.Status;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.wire.FakeServerCall;
import io.oncefs.wire.Loopback;
import io.oncefs.wire.MessageBatcher;
import io.oncefs.wire.SampleValues;
import io.oncefs.wire.codec.ChunkRequestCodec;
import io.oncefs.wire.proto.ChunkAnswer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Callers that ask for much and take none of it, or begin messages and end none. */
class MemoryLimiterTest {
  private static final int BYTES = 1 << 20;

  private final Set<ServiceStream<?, ?, ?>> streams = new HashSet<>();
  private final MemoryLimiter quota = new MemoryLimiter(10 * BYTES, streams);

  /** Its other side takes nothing, or all at once. */
  private static final class Call extends FakeServerCall {
    private final List<ChunkAnswer> sent = new ArrayList<>();
    private boolean takes;

    @Override
    public void sendMessage(ChunkAnswer message) {
      sent.add(message);
    }

    @Override
    public boolean isReady() {
      return takes;
    }

    @Override
    public void close(Status status, Metadata trailers) {}

    boolean isDropped() {
      return sent.contains(ChunkAnswer.getDefaultInstance());
    }
  }

  /** Asks for a megabyte so many times, and is answered. */
  private ServiceStream<?, ?, ?> answered(Call call, int times) {
    Slice bytes = Slice.of(new byte[BYTES]);
    ReadBytes reply = new ReadBytes(bytes, bytes.crc32c(), BYTES, true);
    ServiceStream<?, ?, ?> stream =
        new ServiceStream<>(
            call,
            new ChunkServerCodec((caller, target, request, answer) -> answer.accept(reply)),
            new HandlerRunner(new FailOnFault()),
            quota,
            streams::remove,
            Runnable::run,
            MessageBatcher.NOT_YET);
    streams.add(stream);
    stream.start();
    for (int id = 1; id <= times; id++) {
      stream.onMessage(
          ChunkRequestCodec.write(id, SampleValues.STORE, Loopback.fence(id)).toByteArray());
    }
    return stream;
  }

  @Test
  void whoStandsStillLongestIsDroppedWhenAllTogetherHoldTooMuch() {
    Call first = new Call();
    Call second = new Call();
    Call last = new Call();
    ServiceStream<?, ?, ?> dropped = answered(first, 3);
    answered(second, 5);
    answered(last, 1);
    assertEquals(3, streams.size());
    answered(last, 2);
    assertEquals(List.of(true, false), List.of(first.isDropped(), second.isDropped()));
    assertEquals(0, dropped.heldBytes());
  }

  /** A large append on its way, and one that somebody began and does not end. */
  @Test
  void messagesThatAreBegunAndStandStillAreDroppedForThoseThatArrive() {
    Call still = new Call();
    Call arriving = new Call();
    ServiceStream<?, ?, ?> begun = answered(still, 0);
    ServiceStream<?, ?, ?> goesOn = answered(arriving, 0);
    begun.arriving(3 * BYTES);
    for (int part = 1; part <= 7; part++) {
      goesOn.arriving((long) part * BYTES);
    }
    assertEquals(List.of(false, false), List.of(still.isDropped(), arriving.isDropped()));
    goesOn.arriving(8 * BYTES);
    assertEquals(List.of(true, false), List.of(still.isDropped(), arriving.isDropped()));
    assertEquals(0, begun.heldBytes());
  }

  @Test
  void whatWasTakenDoesNotCount() {
    for (int i = 0; i < 10; i++) {
      Call call = new Call();
      ServiceStream<?, ?, ?> stream = answered(call, 5);
      call.takes = true;
      stream.onReady();
      assertEquals(false, call.isDropped());
    }
  }
}
