package io.oncefs.master.service;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.TransactionChange.SmallPart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Groups the waiting small transactions into rounds. A file is in one round at a time, and a round
 * takes all its files at once, so rounds cannot deadlock. Transactions that share no file, even
 * indirectly, get separate rounds, so that a slow chunkserver delays as few as possible.
 */
final class RoundQueue {
  /** Keeps the log entry of a round small. */
  private static final int PARTS_PER_ROUND_MAX = 4 * Limits.TRANSACTION_PARTS_MAX;

  private final List<SmallCommit> waiting = new ArrayList<>();
  private final Set<FileId> busyFiles = new HashSet<>();
  private final Set<Long> busyTransactions = new HashSet<>();

  void add(SmallCommit commit) {
    waiting.add(commit);
  }

  /** Removes and returns the rounds that can start now. Each must be passed to {@link #release}. */
  List<List<SmallCommit>> takeRounds() {
    Set<Group> groups = new LinkedHashSet<>();
    Map<FileId, Group> byFile = new HashMap<>();
    // A transaction that waits keeps later ones from its files, so that it does not starve.
    Set<FileId> reserved = new HashSet<>();
    List<SmallCommit> candidates = List.copyOf(waiting);
    waiting.clear();
    for (SmallCommit commit : candidates) {
      List<FileId> files = commit.written().stream().map(SmallPart::target).toList();
      List<Group> joined =
          files.stream().map(byFile::get).filter(Objects::nonNull).distinct().toList();
      if (files.stream().anyMatch(each -> busyFiles.contains(each) || reserved.contains(each))
          || !fits(commit, joined)
          || !busyTransactions.add(commit.transaction())) {
        waiting.add(commit);
        reserved.addAll(files);
        continue;
      }
      Group group = joined.isEmpty() ? new Group() : joined.get(0);
      groups.add(group);
      for (Group other : joined.subList(Math.min(1, joined.size()), joined.size())) {
        groups.remove(other);
        other.members.forEach(each -> group.add(each, byFile));
      }
      group.add(commit, byFile);
    }
    busyFiles.addAll(byFile.keySet());
    return groups.stream().map(each -> List.copyOf(each.members)).toList();
  }

  private static boolean fits(SmallCommit commit, List<Group> joined) {
    for (SmallPart part : commit.written()) {
      int bytes = joined.stream().mapToInt(each -> each.bytes.getOrDefault(part.target(), 0)).sum();
      if (bytes + part.bytes().length() > Limits.ROUND_BYTES_PER_FILE_MAX) {
        return false;
      }
    }
    return joined.stream().mapToInt(each -> each.parts).sum() + commit.request().parts().size()
        <= PARTS_PER_ROUND_MAX;
  }

  /** Frees the files of a round that has ended. */
  void release(List<SmallCommit> round) {
    for (SmallCommit each : round) {
      busyTransactions.remove(each.transaction());
      each.written().forEach(part -> busyFiles.remove(part.target()));
    }
  }

  /** A round that is being collected. */
  private static final class Group {
    private final List<SmallCommit> members = new ArrayList<>();
    private final Map<FileId, Integer> bytes = new HashMap<>();
    private int parts;

    void add(SmallCommit commit, Map<FileId, Group> byFile) {
      members.add(commit);
      parts += commit.request().parts().size();
      for (SmallPart each : commit.written()) {
        bytes.merge(each.target(), each.bytes().length(), Integer::sum);
        byFile.put(each.target(), this);
      }
    }
  }
}
