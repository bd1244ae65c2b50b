package io.oncefs.master.ratis.storage;

import io.oncefs.common.ShellWord;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import java.nio.file.Path;

/** Builds the commands that storage error messages suggest. */
final class RecoveryHints {
  private RecoveryHints() {}

  static String format(Path directory, MasterQuorum quorum, Member self) {
    String masters =
        String.join(",", quorum.members().stream().map(RecoveryHints::grpcAddress).toList());
    return "oncefs format master --cluster "
        + quorum.cluster()
        + " --dir "
        + ShellWord.of(directory.toString())
        + " --masters "
        + ShellWord.of(masters)
        + " --self "
        + ShellWord.of(grpcAddress(self));
  }

  /**
   * Returns the gRPC address, by which command lines name a master. Its Raft port is one higher.
   */
  private static String grpcAddress(Member member) {
    return member.host() + ":" + (member.port() - 1);
  }

  /**
   * Returns the command for a master that has lost its state, and so must return as a new member.
   */
  static String replace(Path directory) {
    return "oncefs replace-master --dir " + ShellWord.of(directory.toString());
  }
}
