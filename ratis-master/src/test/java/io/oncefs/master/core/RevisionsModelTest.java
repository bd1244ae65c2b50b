package io.oncefs.master.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that a revision and a length identify a file's bytes, across truncations and restores. */
class RevisionsModelTest {
  /** One history of the masters, and the file that it leads to. Each byte is a unique number. */
  private static final class History {
    final Fixture state = new Fixture();
    final List<Consumer<History>> steps = new ArrayList<>();
    final List<Integer> bytes = new ArrayList<>();

    /** The revision that each length has had since its bytes were appended. */
    final List<Long> revisions = new ArrayList<>();

    History(FeatureLevel level) {
      state.apply(new Command.RaiseFeatureLevel(level));
      IntStream.rangeClosed(1, 3).forEach(store -> state.register(store, 1));
      state.create("/f");
    }

    void run(Consumer<History> step) {
      steps.add(step);
      step.accept(this);
    }

    FileRow row(String path) {
      return state.read(rows -> new FileTree(rows).walk(new FilePath(path)).found());
    }

    Revisions revisions() {
      return state.read(rows -> new RevisionIndex(rows).of(row("/f")));
    }

    void write(String path, int count) {
      FileRow file = row(path);
      state.seal(
          state.tail(file.id(), file.lastChunk()).description().chunk(),
          Fixture.position(2, count),
          1,
          2,
          3);
    }

    void grow(int first, int count, boolean byConcat) {
      if (byConcat) {
        state.create("/part");
        write("/part", count);
        change(new FileChange.Concat(state.freshRequest(), "/f", List.of("/part"), false));
      } else {
        write("/f", count);
      }
      for (int i = 0; i < count; i++) {
        bytes.add(first + i);
        revisions.add(revisions().at(bytes.size()).number());
      }
    }

    void truncate(int length) {
      change(new FileChange.Truncate(state.freshRequest(), "/f", length));
      bytes.subList(length, bytes.size()).clear();
      revisions.subList(length, revisions.size()).clear();
    }

    void change(FileChange change) {
      Revisions reported = Fixture.status(state.apply(new Command.Change(change))).revisions();
      assertEquals(revisions(), reported);
    }
  }

  @Test
  void aRevisionAndALengthNeverStandForOtherBytes() {
    for (int seed = 1; seed <= 40; seed++) {
      Random random = new Random(seed);
      Map<List<Long>, List<Integer>> meanings = new HashMap<>();
      History history = new History(FeatureLevel.V9);
      for (int step = 1; step <= 25; step++) {
        history = next(history, random, step);
        Revisions revisions = history.revisions();
        for (int length = 1; length <= history.bytes.size(); length++) {
          String where = "seed " + seed + ", step " + step + ", length " + length;
          long revision = revisions.at(length).number();
          List<Integer> bytes = List.copyOf(history.bytes.subList(0, length));
          assertEquals(
              meanings.computeIfAbsent(List.of(revision, (long) length), key -> bytes),
              bytes,
              where);
          assertEquals(history.revisions.get(length - 1), revision, where);
        }
      }
    }
  }

  private static History next(History history, Random random, int step) {
    int choice = random.nextInt(10);
    if (choice < 6) {
      int count = 1 + random.nextInt(3);
      history.run(each -> each.grow(10 * step, count, choice == 0));
    } else if (choice < 8) {
      int length = random.nextInt(history.bytes.size() + 1);
      history.run(each -> each.truncate(length));
    } else {
      History restored = new History(FeatureLevel.V9);
      history.steps.stream()
          .limit(Math.max(0, history.steps.size() - random.nextInt(5)))
          .forEach(restored::run);
      restored.run(each -> each.state.restore(1_000L * step));
      restored.run(each -> each.state.apply(new Command.EndSalvage()));
      return restored;
    }
    return history;
  }

  @Test
  void onlyTheOldestBytesLoseTheirRevisionWhenThereAreTooMany() {
    History history = new History(FeatureLevel.V9);
    for (int cut = 1; cut <= Revisions.ENTRIES_MAX + 1; cut++) {
      history.grow(0, 2, false);
      history.truncate(cut);
    }

    assertEquals(
        List.of(0L, 2L, 2L, 3L),
        IntStream.rangeClosed(1, 4)
            .mapToObj(length -> history.revisions().at(length).number())
            .toList());
  }

  /** The entries of version 0.2.0 must give the rows that it wrote. */
  @Test
  void noRevisionIsRecordedBelowLevelNine() {
    History history = new History(FeatureLevel.V8);
    history.grow(0, 2, false);
    history.truncate(1);
    history.grow(2, 2, false);

    assertEquals(Revisions.NONE, history.revisions());

    history.state.apply(new Command.RaiseFeatureLevel(FeatureLevel.V9));
    assertEquals(List.of(), history.revisions().entries());
  }
}
