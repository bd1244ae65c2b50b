package io.oncefs.master.leader.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.service.MasterCluster;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that reclaiming keeps up with deletions, even with a slow log. */
@Tag("long")
class GarbageCollectorTest {
  private static final int FILES = 2_000;

  private final MasterCluster cluster = new MasterCluster();

  private Counts counts() {
    return new TableViews(cluster.members.get(0).tables()).read(Counts::of);
  }

  @Test
  void reclaimsManyFilesPerLogRoundTrip() {
    IntStream.range(0, FILES).forEach(each -> cluster.create("/" + each));
    List<MasterCluster.Pending> deletions =
        IntStream.range(0, FILES)
            .mapToObj(each -> new MasterRequest.Delete(cluster.freshRequest(), "/" + each, false))
            .map(each -> cluster.send(1, each))
            .toList();
    cluster.advance(100);
    deletions.forEach(each -> assertInstanceOf(MasterReply.Deleted.class, each.get()));
    assertEquals(FILES, counts().trashed());
    cluster.quorum.slowDown(40);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + 1_400);
    assertEquals(0, counts().trashed());
    cluster.advance(1_600);
    assertEquals(0, counts().deletedTrees());
  }

  @Test
  void reclaimsADirectoryAsFastAsSeparateFiles() {
    IntStream.range(0, 3 * FILES).forEach(each -> cluster.create("/d/" + each));
    cluster.send(1, new MasterRequest.Delete(cluster.freshRequest(), "/d", true));
    cluster.quorum.slowDown(40);
    cluster.advance(MasterCluster.MAINTENANCE.trashMillis() + 5_400);
    assertEquals(0, counts().deletedTrees());
  }

  @Test
  void sealsTheTailsOfDeletedFilesAsFastAsTheyAreDeleted() {
    for (int number = 1; number <= 3; number++) {
      cluster.startServer(number, 1);
    }
    IntStream.range(0, FILES).forEach(each -> cluster.tailAt("/" + each, 7));
    IntStream.range(0, FILES)
        .mapToObj(each -> new MasterRequest.Delete(cluster.freshRequest(), "/" + each, false))
        .forEach(each -> cluster.send(1, each));
    cluster.advance(3_000);
    assertEquals(0, counts().openChunks());
  }
}
