package io.oncefs.master.service;

import io.oncefs.master.context.Proposer;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.model.Command;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import java.util.function.Consumer;

/** Validates a client's namespace change, and turns it into a command or an error. */
final class NamespaceChangeHandler {
  private final Proposer proposer;
  private final FileOptions defaults;
  private final ReplyFactory replies;

  NamespaceChangeHandler(Proposer proposer, FileOptions defaults, ReplyFactory replies) {
    this.proposer = proposer;
    this.defaults = defaults;
    this.replies = replies;
  }

  void handle(MasterRequest.Change request, Consumer<MasterReply> answer) {
    MasterRequest.Change change = NamespaceOperations.withDefaults(request, defaults);
    String problem = NamespaceOperations.problemWith(change);
    if (problem != null) {
      answer.accept(new Failed(Code.INVALID, problem));
    } else {
      proposer.propose(
          new Command.Change(change), applied -> answer.accept(replies.toChange(applied)));
    }
  }
}
