package io.oncefs.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares what a position says about a changed file with the file's contents. */
class PositionTest {
  private static final int SEEDS = 5_000;
  private static final long RESTORE_GAP = 1L << 32;

  /** A file in which every appended character differs from all earlier ones. */
  private record Version(String text, Revisions revisions) {
    int sharedWith(String read) {
      int shared = read.length();
      while (!text.startsWith(read.substring(0, shared))) {
        shared--;
      }
      return shared;
    }

    Position check(Position position) {
      return position.withCutChecked(text.length(), revisions);
    }
  }

  private static final class History {
    private final SplittableRandom random;
    private final List<Version> versions = new ArrayList<>();
    private Version now = new Version("", Revisions.NONE);
    private long revision;
    private char next = 'A';

    History(int seed) {
      random = new SplittableRandom(seed);
    }

    void edit() {
      for (int left = random.nextInt(1, 12); left > 0; left--) {
        versions.add(now);
        if (now.text().isEmpty() || random.nextInt(4) > 0) {
          now = new Version(now.text() + next++, now.revisions());
        } else {
          beginRevision(random.nextInt(now.text().length()));
        }
      }
    }

    void restore() {
      now = versions.get(random.nextInt(versions.size()));
      revision += RESTORE_GAP;
      if (random.nextBoolean()) {
        beginRevision(now.text().length());
        edit();
      }
    }

    Position anyPosition() {
      return new Position(new Position.Key(1, 1), 1, 0, 0, 0, false, "")
          .at(random.nextInt(now.text().length() + 1), now.revisions());
    }

    private void beginRevision(int length) {
      Revisions.Entry entry = new Revisions.Entry(++revision, length);
      now = new Version(now.text().substring(0, length), now.revisions().then(entry));
    }
  }

  @Test
  void truncationsAloneGiveNoWarningOfUnreadRecords() {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertFalse(warnsOrIsExact(seed, false), "seed " + seed);
    }
  }

  @Test
  void afterARestoreTheUnchangedBytesAreExactUnlessThereIsAWarning() {
    int warnings = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      warnings += warnsOrIsExact(seed, true) ? 1 : 0;
    }
    assertTrue(warnings > 0 && warnings < SEEDS / 5, warnings + " warnings");
  }

  @Test
  void salvagedBytesThatWereReadAndThenCutGiveAWarning() {
    int warnings = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int offset = random.nextInt(1, 20);
      int restored = random.nextInt(offset);
      int cut = random.nextInt(offset);
      int length = cut + random.nextInt(3);
      Position read = new Position(new Position.Key(1, 1), 1, offset, 0, 0, false, "");
      Revisions revisions =
          Revisions.NONE
              .then(new Revisions.Entry(RESTORE_GAP + 1, restored))
              .then(new Revisions.Entry(RESTORE_GAP + 2, cut));
      long unchanged = read.unchangedBytes(length, revisions);
      boolean warns = read.mayRepeatAfter(unchanged, length, revisions);
      assertTrue(warns || unchanged == cut, "seed " + seed);
      warnings += warns ? 1 : 0;

      Revisions onlyCut = Revisions.NONE.then(new Revisions.Entry(1, cut));
      assertFalse(read.mayRepeatAfter(cut, length, onlyCut), "seed " + seed);
    }
    assertTrue(warnings > 0 && warnings < SEEDS, warnings + " warnings");
  }

  @Test
  void aSkippedTruncationThatIsUndoneRepeatsNothing() {
    int returns = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      History history = new History(seed);
      history.edit();
      Position first = history.anyPosition().with(new Position.Checksum(1, seed));
      String read = history.now.text().substring(0, (int) first.offset());
      history.edit();
      long unchanged = first.unchangedBytes(history.now.text().length(), history.now.revisions());
      if (unchanged == first.offset()) {
        continue;
      }
      Position skipped = stored(first.afterCut(unchanged, history.now.revisions()));
      assertEquals(skipped, history.now.check(skipped), "seed " + seed);

      history.restore();
      Position resumed = history.now.check(skipped);
      if (resumed.isWithin(history.now.text().length(), history.now.revisions())) {
        assertEquals(history.now.sharedWith(read), resumed.offset(), "seed " + seed);
        returns += resumed.equals(first) ? 1 : 0;
      }
    }
    assertTrue(returns > 0);
  }

  @Test
  void withoutRevisionsTheBytesAfterASkippedTruncationAreNew() {
    Position read = new Position(new Position.Key(1, 1), 1, 8, 0, 0, false, "");
    assertEquals(2, read.afterCut(2, Revisions.NONE).withCutChecked(9, Revisions.NONE).offset());
  }

  @Test
  void theStoredFormOfACutKeepsOpening() {
    assertEquals(
        "1 2 2 8 1 0 open:4:ff /a",
        Position.parse("1 2 2 4 0 0 open:cut:8:1:4:ff /a").beforeCut().text());
    for (String each : List.of("", "8", "0:1", "8:x", "8:1:4")) {
      assertNull(Position.parse("1 2 2 4 0 0 open:cut:" + each + " /a"), each);
    }
  }

  /** Passes a position through its text and through a cursor. */
  private static Position stored(Position position) {
    Cursor.Header header = new Cursor.Header(Framing.LINES, "c", "..");
    List<Position> parsed = List.of(Position.parse(position.text()));
    return Cursor.parse(Cursor.checkpoint(header, CursorNotes.NONE, parsed, 1, 0))
        .positions()
        .get(0);
  }

  /** Returns whether the position warns. If it does not, its answer must match the contents. */
  private static boolean warnsOrIsExact(int seed, boolean restores) {
    History history = new History(seed);
    history.edit();
    Position position = history.anyPosition();
    String read = history.now.text().substring(0, (int) position.offset());
    history.edit();
    if (restores) {
      history.restore();
    }
    Version file = history.now;
    long unchanged = position.unchangedBytes(file.text().length(), file.revisions());
    if (position.mayDifferBefore(unchanged, file.revisions())) {
      assertFalse(file.text().startsWith(read), "seed " + seed);
      return true;
    }
    assertEquals(file.sharedWith(read), unchanged, "seed " + seed);
    return false;
  }
}
