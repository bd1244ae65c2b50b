package io.oncefs.master.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.file.FileOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TailPolicyTest {
  private final Map<StoreId, Long> generations = new HashMap<>();
  private final Set<StoreId> expired = new HashSet<>();
  private final Map<StoreId, AdminState> adminStates = new HashMap<>();
  private int trusted = 3;

  @BeforeEach
  void threeServers() {
    LongStream.rangeClosed(1, 3).forEach(number -> generations.put(store(number), 1L));
  }

  @Test
  void aHealthyTailIsLeftAlone() {
    assertEquals(List.of(), overdue(chunk(1, 2, 3)));
  }

  @Test
  void sealsATailWhosePrimaryHasRestarted() {
    generations.put(store(1), 2L);
    assertReason(SealReason.PRIMARY_RESTARTED, chunk(1, 2, 3));
    assertReason(SealReason.REPLICA_BROKEN, chunk(2, 1, 3));
  }

  @Test
  void aTailOnAServerWhoseLeaseHasExpiredIsSealed() {
    expired.add(store(3));
    assertReason(SealReason.LEASE_EXPIRED, chunk(1, 2, 3));
    assertEquals(
        List.of(),
        overdue(chunk(1, 2)).stream()
            .filter(each -> each.reason() == SealReason.LEASE_EXPIRED)
            .toList());
  }

  @Test
  void skipsATailWhoseServersAreAllOffline() {
    expired.addAll(List.of(store(1), store(2), store(3)));
    generations.put(store(1), 2L);
    adminStates.put(store(2), AdminState.LEAVING);
    assertEquals(List.of(), overdue(chunk(1, 2, 3)));
    expired.remove(store(2));
    assertReason(SealReason.PRIMARY_RESTARTED, chunk(1, 2, 3));
  }

  @Test
  void sealsAnUnderReplicatedTailOnceEnoughServersExist() {
    assertReason(SealReason.UNDER_REPLICATED, chunk(1, 2));
    trusted = 2;
    assertEquals(List.of(), overdue(chunk(1, 2)));
  }

  @Test
  void sealsATailOnADecommissioningServerIfOthersCanTakeIt() {
    adminStates.put(store(2), AdminState.LEAVING);
    assertReason(SealReason.REQUESTED, chunk(1, 2, 3));
    trusted = 2;
    assertEquals(List.of(), overdue(chunk(1, 2, 3)));
  }

  @Test
  void sealsATailOnAServerInMaintenanceIfTheMinimumFitsElsewhere() {
    adminStates.put(store(2), AdminState.MAINTENANCE);
    trusted = 2;
    assertReason(SealReason.REQUESTED, chunk(1, 2, 3));
    assertEquals(List.of(), overdue(chunk(1, 3)), "there is no third server to widen it to");
    trusted = 1;
    assertEquals(List.of(), overdue(chunk(1, 2, 3)));
  }

  @Test
  void listsBrokenTailsBeforeThoseThatMustMoveAndEachOnce() {
    adminStates.put(store(2), AdminState.LEAVING);
    generations.put(store(1), 2L);
    List<ChunkRow> open = List.of(chunk(2, 3), chunk(1, 2, 3), chunk(2, 3));
    trusted = 2;
    assertEquals(
        List.of(SealReason.PRIMARY_RESTARTED, SealReason.REQUESTED),
        policy().overdue(open, 2).stream().map(OverdueChunk::reason).toList());
    assertEquals(3, policy().overdue(open, 9).size());
  }

  @Test
  void limitsTheNumberOfResults() {
    expired.add(store(1));
    List<ChunkRow> many = LongStream.range(0, 9).mapToObj(i -> chunk(1, 2, 3)).toList();
    assertEquals(4, policy().overdue(many, 4).size());
  }

  private void assertReason(SealReason reason, ChunkRow chunk) {
    assertEquals(List.of(new OverdueChunk(chunk.id(), reason)), overdue(chunk));
  }

  private List<OverdueChunk> overdue(ChunkRow chunk) {
    return policy().overdue(List.of(chunk), 100);
  }

  private int racks = 1;

  @Test
  void aChunkInOneRackIsSealedOnceAnotherRackHasRoom() {
    assertEquals(List.of(), policy().overdue(List.of(chunk(1, 2, 3)), 10));
    racks = 2;
    assertEquals(
        List.of(new OverdueChunk(new ChunkId(7), SealReason.REQUESTED)),
        policy().overdue(List.of(chunk(1, 2, 3)), 10));
    assertEquals(List.of(), policy().overdue(List.of(chunk(1, 2, 3)), 0));
  }

  private TailPolicy policy() {
    FileRow file =
        FileRow.empty(new FileId(5), FileRow.ROOT, "f", false, new FileOptions(3, 2, 1 << 20), 0);
    return new TailPolicy(
        store ->
            new ServerRow(store, new Generation(generations.get(store)), "h:1", "", "", 0, null),
        chunk -> file,
        expired::contains,
        store -> adminStates.getOrDefault(store, AdminState.IN_SERVICE),
        chunk -> trusted,
        chunk -> racks,
        chunk -> false);
  }

  private static ChunkRow chunk(long... stores) {
    List<Replica> replicas =
        LongStream.of(stores)
            .mapToObj(number -> new Replica(store(number), new Generation(1)))
            .toList();
    return new ChunkRow(new ChunkId(7), new FileId(5), 0, 100, replicas, null, null, 0, false);
  }

  private static StoreId store(long number) {
    return new StoreId(new Id128(0, number));
  }
}
