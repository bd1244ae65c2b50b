package io.oncefs.chunk;

import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.common.Limits;
import io.oncefs.common.UserLoad;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.rpc.ReadAnswer;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FairQueue;
import io.oncefs.runtime.FairShares;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Admits the reads of users, so that none of them takes all the room for reads or for long polls. A
 * heavy reader is delayed while lighter ones wait.
 */
final class ReadShares {
  /** A read holds memory only while it is served, so more of them can wait than appends. */
  private static final int BYTES_PER_QUEUE_BYTE = 16;

  private final FairShares reads;
  private final FairShares longPolls;
  private final FairQueue queue;

  ReadShares(Clock clock, EventLoop loop, EngineMeter meter, EngineSettings settings) {
    this.queue = new FairQueue(clock, loop, meter::requestDelayed);
    this.reads =
        new FairShares(
            clock, BYTES_PER_QUEUE_BYTE * settings.queueBytes(), settings.queueRequests());
    this.longPolls = new FairShares(clock, Long.MAX_VALUE, EngineSettings.LONG_POLLS_MAX);
  }

  /** Serves a read, or refuses it. A long poll beyond the user's share is served without a wait. */
  void admit(String user, Read request, ReadAnswer answer, BiConsumer<Read, ReadAnswer> serve) {
    long bytes = Math.max(0, Math.min(request.max(), Limits.READ_BYTES_MAX));
    if (user.equals(FairShares.NO_USER)) {
      serve.accept(request, answer);
    } else if (request.waitMillis() > 0 && longPolls.tryAcquire(user, 0)) {
      serve.accept(request, after(reply -> longPolls.release(user, 0), answer));
    } else if (reads.tryAcquire(user, bytes)) {
      Read withoutWait =
          new Read(
              request.chunk(),
              request.offset(),
              request.max(),
              request.provenLength(),
              Math.min(0, request.waitMillis()));
      queue.submit(
          user,
          bytes,
          ticket ->
              serve.accept(
                  withoutWait,
                  after(
                      reply -> {
                        reads.release(user, bytes);
                        ticket.finish(!(reply instanceof Refused));
                      },
                      answer)));
    } else {
      answer.accept(
          new Refused(
              Code.OVERLOADED, 0, "this server has too many reads; slow down and try again"));
    }
  }

  private static ReadAnswer after(Consumer<ChunkReply> release, ReadAnswer answer) {
    return ReadAnswer.of(
        reply -> {
          release.accept(reply);
          answer.accept(reply);
        },
        (reply, file) -> {
          release.accept(reply);
          answer.accept(reply, file);
        });
  }

  Stream<UserLoad> loads() {
    return Stream.concat(reads.loads(), longPolls.loads());
  }
}
