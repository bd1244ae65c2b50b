package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.client.core.FeedReader.Delivery;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.NamedCommit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Consecutive transactions of the source that become one transaction of the target. */
final class CommitGroup {
  /** The bytes that the transactions have appended to one file, without a gap. */
  record Range(Prefix before, Prefix after) {
    long bytes() {
      return after.length() - before.length();
    }
  }

  final Map<FileId, Range> ranges = new LinkedHashMap<>();
  private final List<NamedCommit> names = new ArrayList<>();

  /** Where the last commit of each name is in {@link #names}. */
  private final Map<String, Integer> lastOfName = new HashMap<>();

  private int events;
  private long bytes;
  private long nameBytes;

  /**
   * Takes the first transaction of events that start with a commit, and the following ones as long
   * as the group stays small.
   */
  CommitGroup(List<Delivery> available) {
    List<FeedEvent> next = transactionAt(available, 0);
    while (!next.isEmpty() && (events == 0 || fits(next))) {
      next.forEach(this::add);
      namesOf(next).forEach(this::add);
      next = transactionAt(available, events);
    }
    invariant(events > 0, "a group must begin with a commit");
  }

  private static List<FeedEvent> transactionAt(List<Delivery> available, int index) {
    long id = index < available.size() ? available.get(index).event().subject().transaction() : 0;
    return available.subList(index, available.size()).stream()
        .map(Delivery::event)
        .takeWhile(each -> id != 0 && each.subject().transaction() == id)
        .toList();
  }

  private boolean fits(List<FeedEvent> parts) {
    long added = 0;
    List<NamedCommit> addedNames = namesOf(parts);
    if (names.size() + addedNames.size() > Limits.PAGE_MAX
        || nameBytes + addedNames.stream().mapToLong(NamedCommit::bytes).sum()
            > NamedCommit.PAGE_BYTES
        || addedNames.stream()
            .anyMatch(each -> !each.aborted().isEmpty() && lastOfName.containsKey(each.name()))) {
      return false;
    }
    for (FeedEvent each : parts) {
      Range range = rangeOf(each);
      Range earlier = ranges.get(each.subject().file());
      added += range.bytes();
      if ((earlier != null && !earlier.after().equals(range.before()))
          || (earlier == null ? 0 : earlier.bytes()) + range.bytes()
              > Limits.ROUND_BYTES_PER_FILE_MAX) {
        return false;
      }
    }
    return bytes + added <= Limits.SMALL_TRANSACTION_BYTES_MAX
        && events + parts.size() <= Limits.TRANSACTION_PARTS_MAX;
  }

  private void add(FeedEvent event) {
    if (event.kind() == FeedEvent.Kind.COMMIT) {
      ranges.merge(
          event.subject().file(),
          rangeOf(event),
          (earlier, later) -> new Range(earlier.before(), later.after()));
      bytes += event.subject().length();
    }
    events++;
  }

  private void add(NamedCommit commit) {
    Integer last = lastOfName.get(commit.name());
    if (last != null && names.get(last).isCoveredBy(commit)) {
      names.set(last, names.get(last).then(commit));
    } else {
      lastOfName.put(commit.name(), names.size());
      names.add(commit);
      nameBytes += commit.bytes();
    }
  }

  /** Returns the names of one transaction. Each of its parts repeats its own name. */
  private static List<NamedCommit> namesOf(List<FeedEvent> transaction) {
    List<FeedEvent.Detail> details = transaction.stream().map(NamespaceReplay::detailOf).toList();
    List<FileId> files =
        transaction.stream()
            .filter(each -> each.kind() == FeedEvent.Kind.COMMIT)
            .map(each -> each.subject().file())
            .sorted(Comparator.comparingLong(FileId::value))
            .toList();
    return Stream.concat(
            details.stream()
                .flatMap(each -> Stream.ofNullable(each.commit()))
                .limit(1)
                .map(each -> each.withFiles(files)),
            details.stream().flatMap(each -> each.mirrored().stream()))
        .toList();
  }

  private static Range rangeOf(FeedEvent part) {
    long truncations = NamespaceReplay.detailOf(part).truncations();
    long offset = part.subject().offset();
    return new Range(
        new Prefix(offset, truncations), new Prefix(offset + part.subject().length(), truncations));
  }

  /** Returns how many events it has taken. */
  int events() {
    return events;
  }

  /** Returns the last commit of each run of each name, in the order of their sequences. */
  List<NamedCommit> names() {
    return List.copyOf(names);
  }
}
