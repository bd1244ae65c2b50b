package io.oncefs.master.ratis.read;

import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.ratis.submit.CallCompleter;
import io.oncefs.master.ratis.submit.LocalClient;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Linearizable reads at any node, leader or not; those that wait together share a round. */
public final class LogReads {
  private final RaftServer.Division division;
  private final LocalClient client;
  private final CallCompleter answers;
  private final CheckedReads proven;
  private final LeaderReads leading;
  private final ReadRounds rounds = new ReadRounds(this::round);

  public LogReads(
      RatisLeaderState reign, LocalClient client, CheckedReads proven, CallCompleter answers) {
    this.division = reign.division();
    this.client = client;
    this.answers = answers;
    this.proven = proven;
    this.leading = new LeaderReads(reign, proven::whenProven, () -> proven.readyIndex(this::index));
    proven.use(division, reign);
  }

  /** See {@link io.oncefs.master.log.CommandLog#linearize}. */
  public CompletableFuture<Void> linearize() {
    return rounds.join();
  }

  /** See {@link io.oncefs.master.log.CommandLog#reigning}. */
  public @Nullable LeaderInfo reigning() {
    return leading.reigning();
  }

  /** Fails the reads that wait and those to come. */
  public void end(Throwable reason) {
    rounds.end(reason);
    proven.end(reason);
  }

  private CompletableFuture<Void> round() {
    if (division.getInfo().isLeader()) {
      // The thread that brings the proof holds no lock: no need to hand over to another.
      return answers.atOnce(leading.read());
    }
    NotLeader refusal = answers.notLeader();
    return refusal.leader() == null ? CompletableFuture.failedFuture(refusal) : index();
  }

  /** Ratis gets a read index and waits for it. */
  private CompletableFuture<Void> index() {
    return answers.done(client.read());
  }
}
