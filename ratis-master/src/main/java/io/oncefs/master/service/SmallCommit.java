package io.oncefs.master.service;

import io.oncefs.master.model.command.RoundMember;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TransactionChange.CommitSmallTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A client's request to commit a small transaction, from its arrival until it is answered. */
record SmallCommit(
    CommitSmallTransaction request, @Nullable User user, Consumer<MasterReply> answer) {
  /**
   * Tells the client to stage its parts. That is never a wrong answer, even from a deposed leader.
   */
  static final MasterReply MUST_STAGE =
      new MasterReply.Failed(
          MasterReply.Failed.Code.PRECONDITION_FAILED,
          "the parts of this transaction must be staged");

  long transaction() {
    return request.transaction();
  }

  /** Returns the parts that have bytes. */
  List<SmallPart> written() {
    return request.parts().stream().filter(each -> each.bytes().length() > 0).toList();
  }

  boolean isIntact() {
    return request.parts().stream().allMatch(each -> each.bytes().crc32c() == each.crc32c());
  }

  /** Returns the transaction as it is logged, given the offset of each part that has bytes. */
  RoundMember member(ToLongFunction<SmallPart> offsets) {
    List<RoundMember.Range> parts = new ArrayList<>();
    for (SmallPart each : request.parts()) {
      int length = each.bytes().length();
      parts.add(
          new RoundMember.Range(
              each.target(), length == 0 ? -1 : offsets.applyAsLong(each), length));
    }
    return new RoundMember(transaction(), user, parts);
  }
}
