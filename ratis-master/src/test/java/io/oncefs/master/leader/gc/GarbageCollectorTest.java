package io.oncefs.master.leader.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.service.World;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What was deleted goes, however slow the log is. */
@Tag("long")
class GarbageCollectorTest {
  private static final int FILES = 2_000;

  private final World world = new World();

  private Counts counts() {
    return new TableViews(world.members.get(0).tables()).read(Counts::of);
  }

  @Test
  void whatIsDeletedFileByFileIsClearedAwayFasterThanTheLogAnswers() {
    IntStream.range(0, FILES).forEach(each -> world.create("/" + each));
    List<World.Pending> deletions =
        IntStream.range(0, FILES)
            .mapToObj(each -> new MasterRequest.Delete(world.freshRequest(), "/" + each, false))
            .map(each -> world.send(1, each))
            .toList();
    world.pass(100);
    deletions.forEach(each -> assertInstanceOf(MasterReply.Deleted.class, each.get()));
    assertEquals(FILES, counts().trashed());
    world.quorum.slowDown(40);
    world.pass(World.UPKEEP.trashMillis() + 1_400);
    assertEquals(0, counts().trashed());
    world.pass(1_600);
    assertEquals(0, counts().deletedTrees());
  }

  @Test
  void aDirectoryIsClearedAwayAsFastAsItsFilesWouldBeWithoutIt() {
    IntStream.range(0, 3 * FILES).forEach(each -> world.create("/d/" + each));
    world.send(1, new MasterRequest.Delete(world.freshRequest(), "/d", true));
    world.quorum.slowDown(40);
    world.pass(World.UPKEEP.trashMillis() + 5_400);
    assertEquals(0, counts().deletedTrees());
  }

  @Test
  void filesThatWereAppendedToAreClearedAwayAsFastAsClientsDeleteThem() {
    for (int number = 1; number <= 3; number++) {
      world.startServer(number, 1);
    }
    IntStream.range(0, FILES).forEach(each -> world.tailAt("/" + each, 7));
    IntStream.range(0, FILES)
        .mapToObj(each -> new MasterRequest.Delete(world.freshRequest(), "/" + each, false))
        .forEach(each -> world.send(1, each));
    world.pass(3_000);
    assertEquals(0, counts().openChunks());
  }
}
