package io.oncefs.master.ratis.submit;

import io.oncefs.master.log.SubmitOutcomeUnknown;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the commands of one entry in flight, and tracks whether that entry may already be in the
 * log.
 */
final class Submission {
  private final long callId;
  private final List<Waiting> commands;
  private volatile boolean appended;

  /** Holds a command and the future of its result. */
  static final class Waiting {
    private final byte[] command;
    private final int callers;
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();

    Waiting(byte[] command, int callers) {
      this.command = command;
      this.callers = callers;
    }

    byte[] command() {
      return command;
    }

    CompletableFuture<byte[]> answer() {
      return answer;
    }
  }

  Submission(long callId, List<Waiting> commands) {
    this.callId = callId;
    this.commands = List.copyOf(commands);
  }

  long callId() {
    return callId;
  }

  int size() {
    return commands.size();
  }

  /** Returns how many callers wait for the results. */
  int callers() {
    return commands.stream().mapToInt(each -> each.callers).sum();
  }

  long commandBytes() {
    return commands.stream().mapToLong(each -> each.command().length).sum();
  }

  byte[] entry() {
    return CommandBatch.write(commands.stream().map(Waiting::command).toList());
  }

  /**
   * Completes each command with its result. Results are missing if this node did not apply the
   * entry itself, because it was stopped or installed a snapshot. The outcome is then unknown.
   */
  void answer(List<byte[]> results) {
    if (results.size() != commands.size()) {
      fail(new SubmitOutcomeUnknown("the entry was not applied here", null));
      return;
    }
    for (int i = 0; i < commands.size(); i++) {
      commands.get(i).answer().complete(results.get(i));
    }
  }

  void fail(Throwable reason) {
    commands.forEach(each -> each.answer().completeExceptionally(reason));
  }

  void markAppended() {
    appended = true;
  }

  /** Whether the entry may be in a log. If false, it is certainly in no master's log. */
  boolean mayBeLogged() {
    return appended;
  }
}
