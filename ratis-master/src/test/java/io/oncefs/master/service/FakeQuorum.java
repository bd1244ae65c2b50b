package io.oncefs.master.service;

import io.oncefs.master.core.MasterState;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.LeadershipListener;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.log.SubmitOutcomeUnknown;
import io.oncefs.master.log.codec.EntryCodec;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.LogEntry;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.memory.MemoryTables;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a replicated log in one thread. A command submitted to the leader is applied on all
 * members shortly afterwards.
 */
public final class FakeQuorum {
  private final SimScheduler scheduler;
  private final List<Member> members = new ArrayList<>();
  private Member leader;
  private long term;
  private long index;
  private int answersToLose;
  private long commitNanos = 1_000_000;

  FakeQuorum(SimScheduler scheduler) {
    this.scheduler = scheduler;
  }

  Member join(String id) {
    Member member = new Member(new NodeId(id));
    members.add(member);
    return member;
  }

  /** Makes a member the leader, or leaves the group without one if it is null. */
  public void elect(Member next) {
    Member last = leader;
    leader = next;
    if (last != null) {
      long lastTerm = term;
      last.listeners.forEach(each -> each.lostLeadership(lastTerm));
    }
    if (next != null) {
      term++;
      next.listeners.forEach(each -> each.becameReadyLeader(term));
    }
  }

  /** Applies a command on all members, as if an earlier release had logged it. */
  void applyEarlier(Command command) {
    AppliedPosition position = new AppliedPosition(term, ++index);
    byte[] entry = EntryCodec.encode(new LogEntry(new Stamp(1, 1), command));
    members.forEach(each -> each.apply(position, entry));
  }

  /** Logs the next commands, but fails them with an unknown outcome. */
  void loseAnswers(int count) {
    answersToLose = count;
  }

  /** Sets the latency of every later entry, however many are in flight. */
  public void slowDown(long millis) {
    commitNanos = TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** Returns the number of entries so far. */
  long entries() {
    return index;
  }

  public final class Member implements CommandLog {
    private final NodeId id;
    private final TableStore tables = MemoryTables.create();
    private final MasterState state = new MasterState(tables);
    private final List<LeadershipListener> listeners = new ArrayList<>();

    Member(NodeId id) {
      this.id = id;
    }

    /** Applies the step of a metadata restore to this member's tables. */
    public void restore() {
      AppliedPosition position = new AppliedPosition(term, ++index);
      tables.apply(position, () -> state.skipIdsAfterRestore(1_000));
    }

    /** Like {@link #restore}, for an operator who does not wait for the salvage. */
    public void restoreWithoutWaiting() {
      restore();
      stopWaiting();
    }

    /** Ends the salvage, as an operator can. */
    public void stopWaiting() {
      tables.apply(
          new AppliedPosition(term, ++index),
          () -> state.apply(new LogEntry(new Stamp(0, 0), new Command.EndSalvage())));
    }

    /** Removes the leadership listeners, as a restart does. */
    void clearListeners() {
      listeners.clear();
    }

    NodeId id() {
      return id;
    }

    public TableStore tables() {
      return tables;
    }

    private byte[] apply(AppliedPosition position, byte[] command) {
      byte[][] answer = new byte[1][];
      tables.apply(position, () -> answer[0] = state.apply(position, command));
      return answer[0];
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
      if (leader != this) {
        return CompletableFuture.failedFuture(new NotLeader(id, leaderId()));
      }
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      scheduler.after(commitNanos, () -> commit(command, answer));
      return answer;
    }

    private void commit(byte[] command, CompletableFuture<byte[]> answer) {
      if (leader != this) {
        answer.completeExceptionally(new SubmitOutcomeUnknown("leadership was lost", null));
        return;
      }
      AppliedPosition position = new AppliedPosition(term, ++index);
      byte[] ownResult = null;
      for (Member member : members) {
        byte[] result = member.apply(position, command);
        ownResult = member == this ? result : ownResult;
      }
      if (answersToLose > 0) {
        answersToLose--;
        answer.completeExceptionally(new SubmitOutcomeUnknown("the answer was lost", null));
      } else {
        answer.complete(ownResult);
      }
    }

    @Override
    public CompletableFuture<Void> linearize() {
      CompletableFuture<Void> done = new CompletableFuture<>();
      scheduler.after(
          commitNanos,
          () -> {
            if (leader == null) {
              done.completeExceptionally(new NotLeader(id, null));
            } else {
              done.complete(null);
            }
          });
      return done;
    }

    @Override
    public LeaderInfo leaderInfo() {
      List<NodeId> others = members.stream().filter(each -> each != this).map(Member::id).toList();
      return leader == this ? new LeaderInfo(term, others) : null;
    }

    @Override
    public PeerStatus peerStatus() {
      return PeerStatus.ofTerm(term);
    }

    private NodeId leaderId() {
      return leader == null ? null : leader.id;
    }

    @Override
    public LogStatus status() {
      return new LogStatus(
          "group",
          id,
          "raft:" + id,
          leader == this ? LogStatus.Role.LEADER : LogStatus.Role.FOLLOWER,
          0,
          leader == this,
          LogStatus.Lifecycle.RUNNING,
          hasRoom(),
          term,
          leaderId(),
          new LogStatus.Indices(index, index, index, index, -1),
          members.size(),
          members.size() / 2 + 1,
          null,
          members.stream()
              .filter(each -> each != this)
              .map(each ->
                  new LogStatus.Peer(
                      each.id,
                      "raft:" + each.id,
                      LogStatus.Role.FOLLOWER,
                      true,
                      null,
                      null,
                      null,
                      null,
                      null))
              .toList());
    }

    @Override
    public boolean isReadyLeader() {
      return Objects.equals(leader, this);
    }

    @Override
    public boolean hasRoom() {
      return true;
    }

    @Override
    public void listen(LeadershipListener listener) {
      listeners.add(listener);
      if (leader == this) {
        listener.becameReadyLeader(term);
      }
    }

    @Override
    public void close() {}
  }
}
