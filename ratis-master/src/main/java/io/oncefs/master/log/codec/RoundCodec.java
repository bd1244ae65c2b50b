package io.oncefs.master.log.codec;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.log.codec.proto.Entries;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.command.RoundVote;
import io.oncefs.protocol.security.User;

/** Encodes and decodes the commit of a round of small transactions. */
final class RoundCodec {
  private RoundCodec() {}

  static Entries.CommitRound write(Command.CommitRound from) {
    Entries.CommitRound.Builder to = Entries.CommitRound.newBuilder();
    for (RoundVote each : from.votes()) {
      to.addVotesBuilder().setChunk(each.chunk().value()).setLsn(each.lsn());
    }
    for (RoundMember each : from.members()) {
      Entries.CommitRound.Member.Builder member =
          to.addMembersBuilder().setTransaction(each.transaction());
      User user = each.user();
      if (user != null) {
        member.setUser(ChangeEntries.write(user));
      }
      for (RoundMember.Range part : each.parts()) {
        member
            .addPartsBuilder()
            .setTarget(part.target().value())
            .setOffset(part.offset())
            .setLength(part.length());
      }
    }
    return to.build();
  }

  static Command read(Entries.CommitRound from) {
    return new Command.CommitRound(
        from.getVotesList().stream()
            .map(each -> new RoundVote(new ChunkId(each.getChunk()), each.getLsn()))
            .toList(),
        from.getMembersList().stream().map(RoundCodec::read).toList());
  }

  private static RoundMember read(Entries.CommitRound.Member from) {
    return new RoundMember(
        from.getTransaction(),
        from.hasUser() ? ChangeEntries.readUser(from.getUser()) : null,
        from.getPartsList().stream()
            .map(
                each ->
                    new RoundMember.Range(
                        new FileId(each.getTarget()), each.getOffset(), each.getLength()))
            .toList());
  }
}
