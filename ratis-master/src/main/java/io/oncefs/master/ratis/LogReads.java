package io.oncefs.master.ratis;

import io.oncefs.master.log.NotLeader;
import io.oncefs.master.log.Reigning;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Linearizable reads at any node, leader or not; those that wait together share a round. */
final class LogReads {
  private final RaftServer.Division division;
  private final LocalClient client;
  private final Answers answers;
  private final ProvenReads proven;
  private final LeaderReads leading;
  private final ReadRounds rounds = new ReadRounds(this::round);

  LogReads(DivisionReign reign, LocalClient client, ProvenReads proven, Answers answers) {
    this.division = reign.division();
    this.client = client;
    this.answers = answers;
    this.proven = proven;
    this.leading = new LeaderReads(reign, proven::whenProven, () -> proven.readyIndex(this::index));
    proven.use(division, reign);
  }

  /** See {@link io.oncefs.master.log.CommandLog#linearize}. */
  CompletableFuture<Void> linearize() {
    return rounds.join();
  }

  /** See {@link io.oncefs.master.log.CommandLog#reigning}. */
  @Nullable Reigning reigning() {
    return leading.reigning();
  }

  /** Fails the reads that wait and those to come. */
  void end(Throwable reason) {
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
