package io.oncefs.master.ratis.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.ClusterId;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.storage.StorageRefused.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Stores the masters that the cluster started with, which are the voters until the log changes
 * them. The configured list of masters may differ by the time of a restart, and a master that
 * counted fewer voters than the others could become a second leader.
 */
record InitialVotersFile(Path file) {
  static InitialVotersFile in(Path raftGroup) {
    return new InitialVotersFile(raftGroup.resolve("founders"));
  }

  /** Writes the file without syncing it. Formatting syncs the whole directory afterwards. */
  void write(MasterQuorum quorum) throws IOException {
    Files.writeString(file, quorum.addressList() + "\n");
  }

  /** Returns the initial voters; empty for a directory of an older version. */
  Optional<List<Member>> read(Path directory, ClusterId cluster) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> addresses = List.of(Files.readString(file, UTF_8).strip().split(",", -1));
    try {
      return Optional.of(MasterQuorum.of(cluster, addresses).members());
    } catch (IllegalArgumentException damaged) {
      throw new StorageRefused(
          Reason.VOTERS_UNKNOWN,
          directory,
          "cannot determine the voters: " + file + " is damaged",
          null,
          null,
          RecoveryHints.replace(directory),
          damaged);
    }
  }
}
