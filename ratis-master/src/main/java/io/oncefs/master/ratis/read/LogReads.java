package io.oncefs.master.ratis.read;

import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.ratis.submit.CallCompleter;
import io.oncefs.master.ratis.submit.LocalClient;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Serves linearizable reads on any node, leader or follower. Concurrent reads share a round. */
public final class LogReads {
  private final RaftServer.Division division;
  private final LocalClient client;
  private final CallCompleter completer;
  private final CheckedReads checkedReads;
  private final LeaderReads leaderReads;
  private final ReadRounds rounds = new ReadRounds(this::round);

  public LogReads(
      RatisLeaderState leadership,
      LocalClient client,
      CheckedReads checkedReads,
      CallCompleter completer) {
    this.division = leadership.division();
    this.client = client;
    this.completer = completer;
    this.checkedReads = checkedReads;
    this.leaderReads =
        new LeaderReads(
            leadership,
            checkedReads::confirmLeadership,
            () -> checkedReads.readyIndex(this::index));
    checkedReads.attach(division, leadership);
  }

  /** See {@link io.oncefs.master.log.CommandLog#linearize}. */
  public CompletableFuture<Void> linearize() {
    return rounds.join();
  }

  /** See {@link io.oncefs.master.log.CommandLog#leaderInfo}. */
  public @Nullable LeaderInfo leaderInfo() {
    return leaderReads.leaderInfo();
  }

  /** Fails the waiting reads and all later ones. */
  public void end(Throwable reason) {
    rounds.end(reason);
    checkedReads.end(reason);
  }

  private CompletableFuture<Void> round() {
    if (division.getInfo().isLeader()) {
      // The thread that confirms leadership holds no lock, so it can complete the read itself.
      return completer.inline(leaderReads.read());
    }
    NotLeader refusal = completer.notLeader();
    return refusal.leader() == null ? CompletableFuture.failedFuture(refusal) : index();
  }

  /** Has Ratis get a read index and wait until it is applied. */
  private CompletableFuture<Void> index() {
    return completer.done(client.read());
  }
}
