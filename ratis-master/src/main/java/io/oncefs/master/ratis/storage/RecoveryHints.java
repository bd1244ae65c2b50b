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
        String.join(",", quorum.members().stream().map(RecoveryHints::asNamed).toList());
    return "oncefs format master --cluster "
        + quorum.cluster()
        + " --dir "
        + ShellWord.of(directory.toString())
        + " --masters "
        + ShellWord.of(masters)
        + " --self "
        + ShellWord.of(asNamed(self));
  }

  /** Command lines name a master by its gRPC port; its log listens one port above. */
  private static String asNamed(Member member) {
    return member.host() + ":" + (member.port() - 1);
  }

  /** For a master whose state is gone: it must come back as a new member. */
  static String replace(Path directory) {
    return "oncefs replace-master --dir " + ShellWord.of(directory.toString());
  }
}
