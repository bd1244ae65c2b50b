package io.oncefs.master.service;

import static io.oncefs.master.service.World.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a leader does for one open chunk does not depend on how many others there are. */
@Tag("long")
class ManyTailsTest {
  private static final FileOptions ONE_REPLICA = new FileOptions(1, 1, 1 << 20);

  private final World world = new World();

  @Test
  void sealsThatWaitForAServerThatIsAwayDoNotKeepOthersFromBeingBegun() {
    world.startServer(1, 1);
    List<ChunkInfo> stuck = tails(2_000);
    for (int number = 2; number <= 5; number++) {
      world.startServer(number, 1);
    }
    world.servers.kill(store(1));
    stuck.forEach(
        each ->
            world.send(
                world.leader(),
                new MasterRequest.SealChunk(
                    each.description().chunk(), SealReason.PRIMARY_UNREACHABLE, null, false)));
    world.pass(2 * World.LEASE_MILLIS);
    ChunkInfo tail = world.tailAt("/f", 7);
    world.servers.kill(tail.description().replicas().get(2).store());
    world.pass(World.LEASE_MILLIS + 3_000);
    assertEquals(FakeServers.at(7), world.describe(tail).sealedAt());
    assertTrue(world.describe(stuck.get(0)).isOpen());
  }

  @Test
  void tailsThatAreOpenedAtOnceAreSpreadOverTheServers() {
    for (int number = 1; number <= 6; number++) {
      world.startServer(number, 1);
    }
    // The first three have something to do, and the others nothing.
    world.tailAt("/before", 1);
    List<FileId> files = IntStream.range(0, 60).mapToObj(i -> world.create("/file" + i)).toList();

    Map<StoreId, Integer> replicas = new HashMap<>();
    Map<StoreId, Integer> primaries = new HashMap<>();
    for (ChunkDescription chunk : openedAtOnce(files, null)) {
      chunk.replicas().forEach(replica -> replicas.merge(replica.store(), 1, Integer::sum));
      primaries.merge(chunk.primary().store(), 1, Integer::sum);
    }
    for (int number = 1; number <= 6; number++) {
      assertEquals(30, replicas.get(store(number)), 1);
      assertEquals(10, primaries.get(store(number)), 2);
    }
  }

  @Test
  void tailsThatOneClientOpensAtOnceShareServers() {
    for (int number = 1; number <= 6; number++) {
      world.startServer(number, 1);
    }
    world.tailAt("/before", 1);
    List<FileId> files = IntStream.range(0, 60).mapToObj(i -> world.create("/file" + i)).toList();
    List<ChunkDescription> tails = openedAtOnce(files, new Id128(1, 2));
    List<ReplicaLocation> places = tails.get(0).replicas();
    assertTrue(tails.stream().allMatch(each -> each.replicas().equals(places)));

    assertEquals(places, after(tails.get(1), 100_000), "a quiet one goes on where it was");
    assertNotEquals(places.get(0), after(tails.get(2), 100 << 20).get(0));
    assertNotEquals(places.get(0), after(tails.get(3), 0).get(0), "nobody knows");

    // Ended while nobody appended: whoever comes next finds it so.
    Set<List<ReplicaLocation>> next = new HashSet<>();
    for (ChunkDescription each : tails.subList(10, 30)) {
      ChunkInfo tail = new ChunkInfo(each, null);
      world.servers.stand(each.chunk(), 7);
      settled(world.seal(tail, SealReason.REQUESTED, false));
      next.add(
          Objects.requireNonNull(settled(world.seal(tail, SealReason.REQUESTED, true)).nextTail())
              .description()
              .replicas());
    }
    assertEquals(Set.of(places), next);
  }

  private List<ReplicaLocation> after(ChunkDescription full, long bytesPerSecond) {
    world.servers.stand(full.chunk(), 7);
    var clean = new MasterRequest.CleanSeal(FakeServers.at(7), bytesPerSecond);
    var seal = new MasterRequest.SealChunk(full.chunk(), SealReason.CHUNK_FULL, clean, true);
    return settled(world.send(world.leader(), seal)).nextTail().description().replicas();
  }

  private MasterReply.SealDecided settled(World.Pending seal) {
    world.runUntil(seal::isThere);
    return (MasterReply.SealDecided) seal.get();
  }

  private List<ChunkDescription> openedAtOnce(List<FileId> files, @Nullable Id128 beside) {
    List<World.Pending> opened =
        files.stream()
            .map(file -> world.send(world.leader(), new MasterRequest.OpenTail(file, null, beside)))
            .toList();
    world.runUntil(() -> opened.stream().allMatch(World.Pending::isThere));
    return opened.stream()
        .map(each -> ((MasterReply.Chunk) each.get()).chunk().description())
        .toList();
  }

  /** Open chunks with one replica each. */
  private List<ChunkInfo> tails(int count) {
    List<ChunkInfo> tails = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      var create =
          new MasterRequest.CreateFile(world.freshRequest(), "/many/" + i, ONE_REPLICA, true, true);
      FileId file = world.ask(world.leader(), create, MasterReply.Status.class).status().file();
      tails.add(world.openTail(file, null));
    }
    return tails;
  }
}
