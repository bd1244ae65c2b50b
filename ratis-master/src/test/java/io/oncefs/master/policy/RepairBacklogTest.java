package io.oncefs.master.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairBacklogTest {
  private final RepairBacklog backlog = new RepairBacklog();

  private static ChunkId chunk(long number) {
    return new ChunkId(number);
  }

  private void remember(long number, int missing, int sources) {
    backlog.update(chunk(number), new ReplicaNeed.Copies(missing, sources));
  }

  /** Returns the chunks that one offer presents if none is taken. */
  private List<ChunkId> offered() {
    List<ChunkId> offered = new ArrayList<>();
    backlog.offer(each -> !offered.add(each), () -> false);
    return offered;
  }

  @Test
  void ordersByUrgencyAndThenByArrival() {
    remember(3, 1, 2);
    remember(1, 1, 2);
    remember(2, 1, 1);
    remember(3, 1, 2);
    assertEquals(List.of(chunk(2), chunk(3), chunk(1)), offered());
    remember(1, 2, 1);
    backlog.update(chunk(2), new ReplicaNeed.None());
    assertEquals(List.of(chunk(1), chunk(3)), offered());
  }

  @Test
  void urgencyDependsOnSourcesAndThenOnMissingReplicas() {
    remember(1, 2, 0);
    remember(2, 1, 2);
    remember(3, 3, 2);
    remember(4, 1, 1);
    assertEquals(List.of(chunk(4), chunk(3), chunk(2), chunk(1)), offered());
  }

  @Test
  void aMoreUrgentChunkEvictsAnotherFromAFullBacklog() {
    int most = backlog.remainingCapacity();
    for (int i = 1; i <= most; i++) {
      remember(i, 1, 2);
    }
    remember(most + 1, 1, 1);
    assertEquals(chunk(most + 1), offered().get(0));
    assertEquals(most, backlog.size());
    remember(most + 2, 1, 2);
    List<ChunkId> all = new ArrayList<>();
    backlog.offer(all::add, () -> false);
    assertEquals(most, all.size());
    assertFalse(all.contains(chunk(most + 2)), "an equally urgent chunk evicts none");
  }

  @Test
  void aChunkWithoutAGoodSourceIsNotUrgent() {
    assertFalse(backlog.isUrgent());
    remember(1, 2, 0);
    assertFalse(backlog.isUrgent());
    remember(2, 1, 2);
    assertTrue(backlog.isUrgent());
  }
}
