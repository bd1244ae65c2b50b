package io.oncefs.ops.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.client.session.read.TimeSeek;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.IdReferences;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.sim.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the requests of a seek in a file whose chunks are all in a bucket. */
@Tag("full")
class ColdSeekTest {
  private static final int CHUNKS = 10_000;
  private static final int CHUNK_BYTES = 10;
  private static final long SECOND = 1_000_000_000L;
  private final SimCluster cluster =
      new SimCluster(1, 3, 3, Set.of(), (what, cause) -> fail(what, cause));
  private final SimClient client = cluster.addClient(() -> {});
  private int listings;

  @Test
  void aSeekInTenThousandColdChunksAsksOnlyTheMasters() {
    cluster.scheduler.setWallErrorMillis(1);
    cluster.start();
    client.start();
    await(client.session().pause(5 * SECOND));
    FileId file =
        change(id -> new MasterRequest.CreateFile(id, "/log", FileOptions.DEFAULT, false, true));
    defineTier();
    List<Long> times = writeChunks(file);

    // Only chunkservers read the bucket.
    cluster.servers.forEach(SimServer::kill);
    client.kill();
    client.intercept(
        calls -> (to, request, nanos, listener) -> fail("a seek has sent " + request),
        calls ->
            (to, request, nanos, listener) -> {
              listings += IdReferences.files(request).size();
              calls.call(to, request, nanos, listener);
            });
    client.start();
    for (int chunk : List.of(0, 1, 999, 2_046, 2_047, 2_048, 5_000, CHUNKS - 1)) {
      listings = 0;
      TimeSeek.Found found = await(client.session().seek(file, times.get(chunk)));
      assertEquals((long) chunk * CHUNK_BYTES, found.offset());
      assertFalse(found.approximate());
      assertTrue(
          listings >= 1 && listings <= 1 + chunk / 2_000,
          listings + " requests for chunk " + chunk);
    }
  }

  /** Returns a time between each chunk and the previous one. */
  private List<Long> writeChunks(FileId file) {
    List<Long> times = new ArrayList<>();
    // The simulated disks get slow with many replicas, so each group leaves before the next comes.
    List<String> group = IntStream.range(0, 500).mapToObj(i -> "/part" + i).toList();
    Slice bytes = Slice.of(new byte[CHUNK_BYTES]);
    while (times.size() < CHUNKS) {
      for (String path : group) {
        await(client.session().pause(SECOND / 1_000));
        times.add(SimHost.START_MILLIS + cluster.scheduler.nowNanos() / 1_000_000);
        change(id ->
            new FileChange.PutFile(
                id,
                path,
                FileOptions.DEFAULT,
                false,
                List.of(),
                null,
                false,
                null,
                bytes,
                bytes.crc32c(),
                0));
      }
      change(id -> new FileChange.Concat(id, "/log", group, false));
      awaitCold(file, times.size());
    }
    return times;
  }

  private void defineTier() {
    cluster.bucket.setCredentials(List.of("cold"));
    Tier tier = new Tier("cold", "", "region", "bucket", "cold/", 1);
    await(
        client.session().change(id -> new TierChange.SetTier(id, tier), MasterReply.Deleted.class));
    change(id -> new FileChange.SetPolicy(id, "/log", new Policy("cold", 0)));
  }

  private void awaitCold(FileId file, int chunks) {
    for (int waits = 0; coldChunks(file) < chunks; waits++) {
      assertTrue(waits < 200, "the chunks stay replicated");
      await(client.session().pause(5 * SECOND));
    }
  }

  private long coldChunks(FileId file) {
    return cluster.read(rows ->
        new ChunkIndex(rows)
            .firstExtents(file, Integer.MAX_VALUE).stream()
                .filter(each -> new TierIndex(rows).image(each.chunk().id()) != null)
                .count());
  }

  private FileId change(Function<RequestId, MasterRequest.Change> change) {
    return await(client.session().change(change, MasterReply.Status.class)).status().file();
  }

  private <T> T await(CompletableFuture<T> future) {
    while (!future.isDone()) {
      assertTrue(cluster.scheduler.step());
    }
    return future.join();
  }
}
