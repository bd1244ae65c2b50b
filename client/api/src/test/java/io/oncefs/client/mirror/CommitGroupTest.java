package io.oncefs.client.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.FeedReader.Delivery;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.NamedCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitGroupTest {

  private final List<Delivery> feed = new ArrayList<>();

  private void commit(long transaction, NamedCommit name, long file, long offset, long length) {
    FeedEvent.Subject subject =
        new FeedEvent.Subject(new FileId(file), false, false, offset, length, 0, transaction);
    feed.add(
        new Delivery(
            new FeedEvent(
                FeedEvent.Kind.COMMIT,
                feed.size() + 1,
                "/f",
                "",
                subject,
                false,
                new FeedEvent.Detail(0, name, null, List.of())),
            null));
  }

  @Test
  void consecutiveCommitsBecomeOneRangeWithTheLastSequence() {
    commit(1, new NamedCommit("job", 1, List.of(), ""), 7, 100, 10);
    commit(2, new NamedCommit("job", 2, List.of(), ""), 7, 110, 5);
    CommitGroup group = new CommitGroup(feed);
    assertEquals(2, group.events());
    assertEquals(
        Map.of(new FileId(7), new CommitGroup.Range(new Prefix(100, 0), new Prefix(115, 0))),
        group.ranges);
    assertEquals(List.of(new NamedCommit("job", 2, List.of(), "")), group.names());
  }

  @Test
  void eachRunOfANameIsKeptWithItsFiles() {
    commit(1, new NamedCommit("job", 4, List.of(), "", 1, List.of()), 7, 0, 10);
    commit(2, new NamedCommit("job", 5, List.of(), "", 1, List.of()), 7, 10, 10);
    NamedCommit inTwoFiles = new NamedCommit("job", 6, List.of(), "", 6, List.of());
    commit(3, inTwoFiles, 8, 0, 10);
    commit(3, inTwoFiles, 7, 20, 10);
    assertEquals(
        List.of(
            new NamedCommit("job", 5, List.of(), "", 1, List.of(new FileId(7))),
            inTwoFiles.withFiles(List.of(new FileId(7), new FileId(8)))),
        new CommitGroup(feed).names());
  }

  @Test
  void anAbortedSequenceBeginsAnotherGroup() {
    commit(1, new NamedCommit("job", 1, List.of(), ""), 7, 0, 10);
    commit(2, new NamedCommit("job", 3, List.of(2L), ""), 7, 10, 5);
    assertEquals(1, new CommitGroup(feed).events());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void groupsHoldWholeTransactionsAndExactlyTheirBytes(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long[] lengths = new long[4];
    for (long transaction = 1; transaction <= 300; transaction++) {
      for (int file = random.nextInt(lengths.length); file < lengths.length; file++) {
        // An ordinary append may lie between two commits.
        lengths[file] += random.nextInt(20) == 0 ? 1 : 0;
        int length = 1 + random.nextInt(random.nextInt(10) == 0 ? 500_000 : 100);
        commit(transaction, null, file + 1, lengths[file], length);
        lengths[file] += length;
      }
    }
    int merged = 0;
    for (int at = 0; at < feed.size(); ) {
      CommitGroup group = new CommitGroup(feed.subList(at, feed.size()));
      List<FeedEvent.Subject> parts =
          feed.subList(at, at + group.events()).stream()
              .map(each -> each.event().subject())
              .toList();
      at += group.events();
      long last = parts.get(parts.size() - 1).transaction();
      assertTrue(at == feed.size() || feed.get(at).event().subject().transaction() != last);
      long bytes = parts.stream().mapToLong(FeedEvent.Subject::length).sum();
      assertEquals(bytes, group.ranges.values().stream().mapToLong(CommitGroup.Range::bytes).sum());
      if (parts.get(0).transaction() != last) {
        merged++;
        assertTrue(
            bytes <= Limits.SMALL_TRANSACTION_BYTES_MAX
                && parts.size() <= Limits.TRANSACTION_PARTS_MAX);
      }
    }
    assertTrue(merged > 10, "groups of several transactions: " + merged);
  }
}
