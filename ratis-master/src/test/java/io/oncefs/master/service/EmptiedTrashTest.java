package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What was deleted goes before its time if somebody says so. */
class EmptiedTrashTest {
  private final World world = new World();

  @Test
  void whatIsGivenUpGoesAtOnceAndTheRestCanBeTakenBack() {
    for (int number = 1; number <= 3; number++) {
      world.startServer(number, 1);
    }
    ChunkInfo tail = world.tailAt("/old", 7);
    world.create("/kept");
    delete("/old");
    delete("/kept");
    long old = trash().get(1).mark().order();
    var request = new MasterRequest.Expunge(world.freshRequest(), List.of(old, 999L));
    assertEquals(1, world.ask(1, request, MasterReply.Deleted.class).entries());
    assertEquals(1, world.ask(1, request, MasterReply.Deleted.class).entries(), "the same answer");
    assertEquals(List.of("/kept"), trash().stream().map(each -> each.mark().path()).toList());
    world.pass(4_000);
    assertInstanceOf(
        MasterReply.Failed.class,
        world.ask(1, new MasterRequest.DescribeChunk(tail.description().chunk())));
    long garbage = new TableViews(world.members.get(0).tables()).read(Counts::of).garbageCopies();
    assertEquals(3, garbage, "chunkservers are to drop it");
    world.ask(
        1,
        new MasterRequest.Undelete(world.freshRequest(), "/kept", "/kept"),
        MasterReply.Status.class);
  }

  private void delete(String path) {
    world.ask(
        1, new MasterRequest.Delete(world.freshRequest(), path, false), MasterReply.Deleted.class);
  }

  private List<MasterReply.TrashEntry> trash() {
    return world.ask(1, new MasterRequest.ListTrash(null, 10), MasterReply.Trash.class).entries();
  }
}
