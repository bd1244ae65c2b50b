package io.oncefs.master.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PausedRetentions;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Raises random trees from feature level 3. The same tree without a pause is the model. */
class PausedRetentionsTest {
  private static final User ADMIN = new User("admin", List.of(), true, false);
  private static final List<User> USERS =
      List.of(
          ADMIN,
          new User("alice", List.of(), false, false),
          new User("bob", List.of(), false, false));
  private static final List<String> DIRECTORIES = List.of("/a", "/a/b", "/a/b/c", "/a/d", "/e");

  /** The same seed gives the same tree. */
  private static final class Tree {
    final Fixture state = new Fixture();
    final List<String> files = new ArrayList<>();
    final Map<String, Runnable> setAgain = new HashMap<>();

    Tree(int seed) {
      SplittableRandom random = new SplittableRandom(seed);
      for (String directory : DIRECTORIES) {
        change(ADMIN, id -> new MasterRequest.MakeDirectory(id, directory, false));
        User owner = USERS.get(random.nextInt(USERS.size()));
        change(ADMIN, id -> new FileChange.SetPermission(id, directory, owner.name(), "", 511));
        for (User user : USERS) {
          String path = directory + "/" + user.name();
          int mode = random.nextBoolean() ? 0b110_110_110 : 0b110_100_100;
          change(user, id -> new MasterRequest.CreateFile(id, path, Fixture.THREE, false, true));
          change(user, id -> new FileChange.SetPermission(id, path, "", "", mode));
          files.add(path);
        }
        if (random.nextInt(3) > 0) {
          Retention retention = new Retention(1 + random.nextInt(3), 0);
          setAgain.put(
              directory,
              () -> change(owner, id -> new FileChange.SetRetention(id, directory, retention)));
          setAgain.get(directory).run();
        }
      }
    }

    private void change(User user, Function<RequestId, MasterRequest.Change> change) {
      state.apply(new Command.Change(change.apply(state.freshRequest()), user));
    }

    void raiseTo(FeatureLevel level) {
      state.apply(new Command.RaiseFeatureLevel(level));
    }

    Retention copied(String path) {
      return state.read(rows ->
          EventRecorder.stateOf(rows, new FileTree(rows).walk(new FilePath(path)).found())
              .retention());
    }

    /** Returns where the retention of each file is set. */
    List<String> applied() {
      return state.read(rows -> {
        FileTree tree = new FileTree(rows);
        return files.stream()
            .map(path -> new PropertyIndex(rows).retention(tree.walk(new FilePath(path)).found()))
            .map(found -> found == null ? "none" : tree.pathOf(found.setOn()))
            .toList();
      });
    }
  }

  @Test
  void theRaiseChangesTheRetentionOfNoFileUntilThePausedOnesAreSetAgain() {
    int endangered = 0;
    for (int seed = 0; seed < 200; seed++) {
      Tree tree = new Tree(seed);
      assertEquals(FeatureLevel.V3, tree.state.read(Counters::level));
      List<String> before = tree.applied();
      Tree model = new Tree(seed);
      model.raiseTo(FeatureLevel.V11);
      endangered += before.equals(model.applied()) ? 0 : 1;

      tree.raiseTo(tree.state.read(LevelFloor::target));
      assertEquals(before, tree.applied(), "seed " + seed);

      tree.state.read(PausedRetentions::paths).forEach(each -> tree.setAgain.get(each).run());
      assertEquals(List.of(), tree.state.read(PausedRetentions::paths), "seed " + seed);
      assertEquals(model.applied(), tree.applied(), "seed " + seed);
    }
    assertTrue(endangered > 20, endangered + " trees needed a pause");
  }

  @Test
  void aCopyGetsAnExemptionInThePlaceOfAPausedRetention() {
    int paused = 0;
    for (int seed = 0; seed < 50; seed++) {
      Tree tree = new Tree(seed);
      tree.raiseTo(tree.state.read(LevelFloor::target));
      for (String path : tree.state.read(PausedRetentions::paths)) {
        assertEquals(Retention.FOREVER, tree.copied(path), "seed " + seed);
        tree.setAgain.get(path).run();
        assertNotEquals(Retention.FOREVER, tree.copied(path), "seed " + seed);
        paused++;
      }
    }
    assertTrue(paused > 5, paused + " retentions were paused");
  }

  @Test
  void aLaterRaisePausesNothing() {
    for (int seed = 0; seed < 20; seed++) {
      Tree tree = new Tree(seed);
      tree.raiseTo(FeatureLevel.V11);
      tree.raiseTo(FeatureLevel.V12);

      assertEquals(List.of(), tree.state.read(PausedRetentions::paths));
    }
  }
}
