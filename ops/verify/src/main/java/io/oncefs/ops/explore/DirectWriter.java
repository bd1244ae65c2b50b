package io.oncefs.ops.explore;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Tail;
import io.oncefs.client.core.WriterEffect;
import io.oncefs.client.core.WriterEffect.NeedTail;
import io.oncefs.client.core.WriterEffect.ReturnTurn;
import io.oncefs.client.core.WriterEffect.Send;
import io.oncefs.client.core.WriterEffect.SendPrepare;
import io.oncefs.client.core.WriterEffect.Succeed;
import io.oncefs.client.core.WriterSession;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.common.Checks;
import io.oncefs.ops.explore.Message.Back;
import io.oncefs.ops.explore.Message.Stream;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.rpc.CallFailure;
import java.util.List;

/**
 * Runs the client's real writer core while it holds a direct-write grant. It uses only the first
 * chunk; {@link Writer} sends the retry to the next one.
 */
final class DirectWriter implements Part {
  /** The application appends. */
  record Offered(long sequence) {}

  /**
   * A replica answers.
   *
   * @param replica its place in the chunk's description
   */
  record Heard(long request, int replica, ChunkReply reply) {}

  /**
   * Its connection to the primary has broken: no answer comes on it any more, and what is sent from
   * now on may overtake what was sent before.
   */
  record Disconnected() {}

  /**
   * What may happen next.
   *
   * @param waits for answers on a connection that has not broken yet
   */
  record View(boolean waits) {}

  private static final long NOW = 0;

  private final ChunkDescription chunk;
  private final long last;
  private final WriterSession<Long> session =
      new WriterSession<>(Writer.NAME, Writer.EPOCH, 0, WriterSettings.DEFAULT, 1);
  private String connection = "writer";
  private long request;
  private boolean broken;

  /**
   * @param last of its appends
   */
  DirectWriter(ChunkDescription chunk, long last) {
    this.chunk = chunk;
    this.last = last;
  }

  @Override
  public void hear(Object event, List<Output> outputs) {
    if (event instanceof Offered offered) {
      AppendRecord record = Writer.record(offered.sequence());
      session.offer(
          record.sequence(),
          record.sequence(),
          record.bytes(),
          record.crc32c(),
          record.ifLength(),
          NOW);
    } else if (event instanceof Heard heard) {
      hear(heard);
    } else {
      Checks.invariant(event instanceof Disconnected, "not for a writer: %s", event);
      broken = true;
      connection = "writer, connected again";
      session.onFailure(request, CallFailure.BROKEN, "", NOW);
    }
    List<WriterEffect<Long>> effects = session.effects(nowNanos());
    while (!effects.isEmpty()) {
      effects.forEach(each -> run(each, outputs));
      effects = session.effects(nowNanos());
    }
  }

  private void hear(Heard heard) {
    if (heard.replica() > 0) {
      session.onVote(heard.request(), heard.replica(), heard.reply(), NOW);
    } else {
      session.onReply(heard.request(), heard.reply(), NOW);
    }
  }

  /** Time passes only behind the last append: until what is left to the writer is returned. */
  private long nowNanos() {
    long wake = session.wakeNanos();
    return session.lastRecorded() == last && wake < Long.MAX_VALUE ? wake : NOW;
  }

  private void run(WriterEffect<Long> effect, List<Output> outputs) {
    if (effect instanceof Send<Long> send) {
      request = send.number();
      outputs.add(sent(send.to(), send.append(), new Back.ToLoneWriter(request, 0)));
    } else if (effect instanceof SendPrepare<Long> send) {
      Back back = new Back.ToLoneWriter(send.number(), send.replica());
      outputs.add(sent(send.to(), send.prepare(), back));
    } else if (effect instanceof ReturnTurn<Long> back) {
      outputs.add(sent(back.to(), back.turn(), new Back.Nobody()));
      outputs.add(
          new Output.Saw(
              back.turn().everywhere() ? CoverageGoal.TURN_RETURNED : CoverageGoal.TURN_BROKEN));
    } else if (effect instanceof Succeed<Long> succeed) {
      outputs.add(new Output.Told(World.JUDGE, judged(succeed.appended())));
    } else if (effect instanceof NeedTail<Long> need && session.tail() == null) {
      session.onTail(need.lookupId(), new Tail(new ChunkInfo(chunk, null), NOW), NOW);
    }
  }

  private Output.Sent sent(Destination to, ChunkRequest what, Back back) {
    int server = DecisionLog.number(to.store());
    return new Output.Sent(
        new Stream(connection, "s" + server, what.lane().name()),
        new Message.Request(server, what, back));
  }

  private OraclePart.Answered judged(Appended appended) {
    AppendOutcome outcome =
        new AppendOutcome(
            appended.duplicate() ? AppendOutcome.Kind.DUPLICATE : AppendOutcome.Kind.COMMITTED,
            appended.sequence(),
            appended.offset(),
            appended.length());
    return new OraclePart.Answered(
        chunk.chunk(), Writer.NAME, new ChunkReply.Appended(List.of(outcome), null));
  }

  @Override
  public View view() {
    return new View(!session.isIdle() && !broken);
  }

  /** What was said to its application is known to the oracle. */
  @Override
  public Object lasting() {
    return "";
  }

  @Override
  public Object essence() {
    return List.of(session, request, broken);
  }
}
