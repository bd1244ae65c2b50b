package io.oncefs.master.leader.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AbandonedUploadScanTest {
  private static final String OLD = "/d/.put-0123456789abcdef";
  private static final String OLD_DIRECTORY = "/d/e/.put-1123456789abcdef";
  private static final List<String> KEPT =
      List.of(
          "/d/.put-0123456700000000",
          "/d/.put-notes",
          "/d/file",
          "/s/.put-0123456789abcdef",
          "/d/.put-2123456789abcdef",
          "/d/.put-3123456789abcdef/another-users-file");

  private final Fixture state = new Fixture();

  private List<String> remainingAfterAScan() {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.FLOOR));
    Stream.concat(
            Stream.of(OLD, OLD_DIRECTORY + "/.put-1123456789abcdef", KEPT.get(5)),
            KEPT.stream().limit(3))
        .forEach(state::create);
    state.change(id -> new FileChange.CreateSnapshot(id, "/s", "/d"));
    for (int step = 0; step < 6; step++) {
      state.apply(new Command.ContinueSnapshot(100));
    }
    state.advance(AbandonedUploadScan.AGE_MILLIS + 1);
    // A restore gives a temporary file the time of its original.
    state.create(KEPT.get(4));
    state.apply(
        new Command.Change(new FileChange.SetModified(state.freshRequest(), KEPT.get(4), 1)));

    AbandonedUploadScan scan = new AbandonedUploadScan();
    for (int step = 0; step < 10; step++) {
      state.read(rows -> scan.next(rows, state.nowMillis(), 3)).forEach(state::apply);
    }
    // The directory is empty now, and is due a week later.
    state.advance(AbandonedUploadScan.AGE_MILLIS + 1);
    state.apply(
        new Command.Change(
            new FileChange.SetModified(state.freshRequest(), KEPT.get(4), state.nowMillis())));
    state.read(rows -> scan.next(rows, state.nowMillis(), 100)).forEach(state::apply);
    return Stream.concat(KEPT.stream(), Stream.of(OLD, OLD_DIRECTORY))
        .filter(
            path -> state.read(rows -> new FileTree(rows).walk(new FilePath(path)).found() != null))
        .toList();
  }

  @Test
  void onlyTemporaryEntriesThatAreAWeekOldAreDeleted() {
    assertEquals(KEPT, remainingAfterAScan());
  }
}
