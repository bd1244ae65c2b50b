package io.oncefs.master.service;

import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.NodeId;
import io.oncefs.protocol.LeaderClaim;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Query;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.InlineReadPolicy;
import io.oncefs.runtime.LoopGroup;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves linearizable reads. Thread-safe. A read of a few rows runs on the thread that delivers the
 * request or its leadership check, because a thread handoff costs as much as such a read. Larger
 * reads, and all reads while the tables are slow, run on dedicated event loops.
 */
final class ReadHandler implements AutoCloseable {
  /** Tables that are larger than memory have so many reads at their disk at a time. */
  private static final int READERS = 4;

  /** As good as none. */
  private static final int SHORT_BYTES = 1;

  private final NodeSettings settings;
  private final Host host;
  private final CommandLog log;
  private final TableViews views;
  private final ReplyFactory replies;
  private final TableQueries reads;
  private final LoopGroup readers;
  private final InlineReadPolicy pace;
  private volatile boolean closed;

  ReadHandler(
      NodeSettings settings, Host host, CommandLog log, TableViews views, ReplyFactory replies) {
    this.settings = settings;
    this.host = host;
    this.log = log;
    this.views = views;
    this.replies = replies;
    this.reads = new TableQueries(settings.upkeep().trashMillis());
    this.readers = new LoopGroup(host, "master-reads-" + settings.node(), READERS);
    this.pace = new InlineReadPolicy(host.clock());
  }

  /** Reads once the tables hold all that was committed before this call. */
  void read(Query look, @Nullable User user, Consumer<MasterReply> answer) {
    var unused =
        log.linearize()
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    readNow(look, user, answer);
                  } else {
                    readers.execute(
                        () -> answer.accept(replies.failed(Proposer.logFailure(failure))));
                  }
                });
  }

  /** The same, but a leader leaves it to who asks to prove that it is one. */
  void readWitnessed(Query look, @Nullable User user, Consumer<MasterReply> answer) {
    LeaderInfo reigning = log.reigning();
    if (reigning == null) {
      read(look, user, answer);
      return;
    }
    LeaderClaim claim =
        new LeaderClaim(
            settings.cluster(),
            reigning.term(),
            reigning.others().stream().map(NodeId::value).toList());
    readNow(look, user, reply -> answer.accept(new MasterReply.Claimed(reply, claim)));
  }

  private void readNow(Query look, @Nullable User user, Consumer<MasterReply> answer) {
    Runnable reading = () -> answer.accept(views.look(rows -> reads.of(rows, look, user)));
    if (!isShort(look) || !pace.tryInline(SHORT_BYTES, () -> ran(reading))) {
      readers.execute(reading);
    }
  }

  private static boolean isShort(Query look) {
    return look instanceof MasterRequest.Stat
        || look instanceof MasterRequest.StatFile
        || look instanceof MasterRequest.DescribeChunk;
  }

  private boolean ran(Runnable reading) {
    try {
      reading.run();
    } catch (RuntimeException | Error broken) {
      // What fails when the tables are closed has lost its surroundings: that is no fault.
      if (!closed) {
        host.faults().fatal("a read of the tables failed", broken);
      }
    }
    return true;
  }

  /** Reads that come from now on may find the tables closed. */
  @Override
  public void close() {
    closed = true;
    readers.all().forEach(EventLoop::close);
  }
}
