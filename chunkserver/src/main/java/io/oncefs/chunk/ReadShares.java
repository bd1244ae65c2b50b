package io.oncefs.chunk;

import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.common.Limits;
import io.oncefs.common.UserLoad;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.rpc.ReadAnswer;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.FairShares;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Admits the reads of users, so that none of them takes all the room for reads or for long polls.
 */
final class ReadShares {
  /** A read holds memory only while it is served, so more of them can wait than appends. */
  private static final int BYTES_PER_QUEUE_BYTE = 16;

  private final FairShares reads;
  private final FairShares longPolls;

  ReadShares(Clock clock, EngineSettings settings) {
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
      serve.accept(request, after(() -> longPolls.release(user, 0), answer));
    } else if (reads.tryAcquire(user, bytes)) {
      serve.accept(
          new Read(
              request.chunk(),
              request.offset(),
              request.max(),
              request.provenLength(),
              Math.min(0, request.waitMillis())),
          after(() -> reads.release(user, bytes), answer));
    } else {
      answer.accept(
          new Refused(
              Code.OVERLOADED, 0, "this server has too many reads; slow down and try again"));
    }
  }

  private static ReadAnswer after(Runnable release, ReadAnswer answer) {
    return ReadAnswer.of(
        reply -> {
          release.run();
          answer.accept(reply);
        },
        (reply, file) -> {
          release.run();
          answer.accept(reply, file);
        });
  }

  Stream<UserLoad> loads() {
    return Stream.concat(reads.loads(), longPolls.loads());
  }
}
