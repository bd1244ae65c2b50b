package io.oncefs.master.ratis.workaround;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Hands a leader's entries to Ratis in a form that it gets right. As they come, it forgets the
 * configurations from the first of them on, whether or not the log keeps those, and commits one
 * entry too many if no previous one is named.
 *
 * <p>For entries the log must stand still until the reply: see {@link RaftRpcSerializer}.
 */
record AppendEntriesGuard(RaftServer.Division division) {
  CompletableFuture<AppendEntriesReplyProto> take(AppendEntriesRequestProto request)
      throws IOException {
    int count = request.getEntriesCount();
    if (count == 0) {
      // Without a previous entry nothing is known to be the same in both logs.
      return append(request.hasPreviousLog() ? request : uncommitted(request));
    }
    RaftLog log = division.getRaftLog();
    TermIndex last = TermIndex.valueOf(request.getEntries(count - 1));
    if (request.getEntries(0).getIndex() >= log.getNextIndex()) {
      return append(request);
    }
    return log.contains(last) ? confirm(request, last) : overwrite(request);
  }

  /** The log has them all: Ratis is asked only whether their sender leads. */
  private CompletableFuture<AppendEntriesReplyProto> confirm(
      AppendEntriesRequestProto request, TermIndex last) throws IOException {
    return append(request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build())
        .thenApply(
            heard -> {
              AppendEntriesReplyProto.Builder reply = heard.toBuilder().setIsHearbeat(false);
              if (heard.getResult() == AppendResult.SUCCESS) {
                reply.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
              }
              return reply.build();
            });
  }

  /**
   * Truncating the log takes away the configurations that came with the request; the second time
   * there is nothing to truncate. Neither commits: Ratis refuses entries that are committed.
   */
  private CompletableFuture<AppendEntriesReplyProto> overwrite(AppendEntriesRequestProto request)
      throws IOException {
    AppendEntriesRequestProto withoutCommit = uncommitted(request);
    return append(withoutCommit).thenCombine(append(withoutCommit), (stored, again) -> stored);
  }

  private static AppendEntriesRequestProto uncommitted(AppendEntriesRequestProto request) {
    return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
  }

  private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    return division.getRaftServer().appendEntriesAsync(request);
  }
}
