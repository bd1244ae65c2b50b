package io.oncefs.master.ratis.storage;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.storage.StorageRefused.Reason;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The file in which Ratis keeps who votes, as of the last change it applied. Ratis overlooks one
 * that is missing or cannot be read, and goes on with those the cluster began with: replaced
 * masters would count again. It also goes on when it could not write the file, which then is empty
 * or says what was true before. So there is a copy, without which the node does not go on.
 *
 * @param enclosed those that came with the last snapshot from a leader, if any has
 */
public record VotersFile(Path file, Path copy, Path enclosed) {
  private static final String NAME = "voters";

  public static VotersFile in(Path raftGroup) {
    return new VotersFile(
        raftGroup.resolve("current").resolve("raft-meta.conf"),
        raftGroup.resolve(NAME),
        raftGroup.resolve("sm").resolve(NAME));
  }

  /** Puts them into the directory in which a snapshot arrives: both take effect with one rename. */
  public static void enclose(Path arriving, LogEntryProto voters) throws IOException {
    Files.write(Files.createDirectories(arriving).resolve(NAME), voters.toByteArray());
  }

  /** Begins with one master as the only voter, as of that position. */
  public void write(MasterIdentity only, AppliedPosition position) throws IOException {
    RaftPeer peer =
        RaftPeer.newBuilder().setId(only.node().value()).setAddress(only.address()).build();
    write(Stream.of(peer), position);
  }

  /** Begins with these voters as of that position. */
  public void write(List<Member> voters, AppliedPosition position) throws IOException {
    write(voters.stream().map(Member::peer), position);
  }

  private void write(Stream<RaftPeer> voters, AppliedPosition position) throws IOException {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    voters.forEach(each -> configuration.addPeers(each.getRaftPeerProto()));
    DurableFiles.write(
        file, entry(position.term(), position.index(), configuration.build()).toByteArray());
  }

  private static LogEntryProto entry(long term, long index, RaftConfigurationProto configuration) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(configuration)
        .build();
  }

  /** Copies what Ratis has written, or should have. */
  public void keep(long term, long index, RaftConfigurationProto configuration) throws IOException {
    LogEntryProto entry = entry(term, index, configuration);
    if (!read(copy).equals(Optional.of(entry))) {
      DurableFiles.write(copy, entry.toByteArray());
    }
  }

  /** Puts later ones in the place of a file that was not written, before Ratis reads it. */
  void mend() throws IOException {
    for (Path each : List.of(copy, enclosed)) {
      Optional<LogEntryProto> kept = read(each);
      long index = read(file).map(LogEntryProto::getIndex).orElse(-1L);
      if (kept.isPresent() && kept.get().getIndex() > index) {
        DurableFiles.write(file, kept.get().toByteArray());
      }
    }
  }

  /** What one of them says; empty if that is nothing. */
  private static Optional<LogEntryProto> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
          .filter(entry -> entry.getConfigurationEntry().getPeersCount() > 0);
    } catch (InvalidProtocolBufferException damaged) {
      return Optional.empty();
    }
  }

  /** Whether this master was among them, as any of these or the log says. */
  boolean everNamed(NodeId master, Path log) throws IOException {
    List<LogEntryProto> changes = new ArrayList<>();
    read(file).ifPresent(changes::add);
    read(copy).ifPresent(changes::add);
    read(enclosed).ifPresent(changes::add);
    LogRange.read(
        log,
        entry -> {
          if (entry.hasConfigurationEntry()) {
            changes.add(entry);
          }
        });
    return changes.stream()
        .flatMap(each -> each.getConfigurationEntry().getPeersList().stream())
        .anyMatch(each -> each.getId().toStringUtf8().equals(master.value()));
  }

  /** For a directory that has applied something, and so must have it. */
  void require(Path directory) throws IOException {
    if (read(file).isEmpty()) {
      throw new StorageRefused(
          Reason.VOTERS_UNKNOWN,
          directory,
          "cannot determine the voters: " + file + " is missing or damaged",
          null,
          null,
          RecoveryHints.replace(directory));
    }
  }
}
