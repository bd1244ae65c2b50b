package io.oncefs.master.policy;

import static io.oncefs.master.core.Fixture.candidate;
import static io.oncefs.master.core.Fixture.position;
import static io.oncefs.master.core.Fixture.store;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.servers.Roster;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.CopyPlan;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import io.oncefs.protocol.FileOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a round orders, by how full and how busy the servers are. */
class CopyPlannerTest {
  private static final int ARRIVING_MAX = 2;
  private static final long CAPACITY = 1L << 40;

  private final Fixture state = new Fixture();
  private final RepairRound round = new RepairRound(ARRIVING_MAX);
  private final Map<StoreId, ServerState> states = new HashMap<>();
  private final Map<StoreId, Target> targets = new LinkedHashMap<>();
  private final Set<StoreId> paused = new HashSet<>();

  private void server(int number, String rack, long freeBytes) {
    state.apply(
        new Command.RegisterServer(
            store(number), new Generation(1), 0, "host" + number + ":9650", "", rack, null));
    states.put(store(number), ServerState.GOOD);
    targets.put(store(number), new Target(store(number), rack, freeBytes, CAPACITY, 0));
  }

  private ChunkId sealed(String path, Integer... servers) {
    return sealed(state.create(path), servers);
  }

  private ChunkId sealed(FileId file, Integer... servers) {
    Candidate[] candidates =
        Stream.of(servers).map(each -> candidate(each, 1)).toArray(Candidate[]::new);
    Result.Tail tail = (Result.Tail) state.openTail(file, null, candidates);
    ChunkId chunk = tail.chunk().description().chunk();
    state.seal(chunk, position(2, 20), servers);
    return chunk;
  }

  /** What one call orders, which goes through all chunks. */
  private List<CopyPlan> planned() {
    return planned(100);
  }

  private List<CopyPlan> planned(int chunks) {
    return state.look(rows -> round.look(view(rows), looked -> looked == chunks)).stream()
        .filter(Command.PlanCopies.class::isInstance)
        .map(Command.PlanCopies.class::cast)
        .flatMap(each -> each.plans().stream())
        .toList();
  }

  private RepairRound.View view(RowSource rows) {
    Map<StoreId, ServerRow> registered = new LinkedHashMap<>();
    new Roster(new Registry(rows)).servers().forEach(each -> registered.put(each.store(), each));
    Transit transit = new Transit();
    return new RepairRound.View(
        rows,
        registered,
        states,
        targets,
        transit,
        Map.of(),
        new BalancePolicy(targets, transit, 0.1),
        (store, chunk) -> paused.contains(store),
        (store, chunk) -> false,
        (row, leaving) -> true);
  }

  /** What was written since is on the new servers only: there is no third one with room. */
  @Test
  void aFullClusterIsRelievedByNewServersThoughChunksThereLackAReplica() {
    for (int full = 1; full <= 3; full++) {
      server(full, "", 0);
    }
    ChunkId old = sealed("/old", 1, 2, 3);
    server(4, "", CAPACITY);
    server(5, "", CAPACITY);
    sealed("/new", 4, 5);
    assertEquals(List.of(new CopyPlan(old, candidate(4, 1))), planned());
  }

  @Test
  void theLastReplicaOfAChunkThatShouldHaveTwoIsCopiedBeforeAThirdIsMade() {
    for (int i = 1; i <= 3; i++) {
      server(i, "", CAPACITY);
    }
    ChunkId twoLeft = sealed("/three", 1, 2);
    ChunkId oneLeft = sealed(state.create("/two", new FileOptions(2, 1, 1 << 20)), 1);
    assertEquals(List.of(oneLeft, twoLeft), planned().stream().map(CopyPlan::chunk).toList());
  }

  @Test
  void aChunkIsRememberedWhileTheOnlyServerForItIsPaused() {
    server(1, "", CAPACITY);
    server(2, "", CAPACITY);
    server(3, "", CAPACITY);
    ChunkId chunk = sealed("/f", 1, 2);
    paused.add(store(3));
    assertEquals(List.of(), planned());
    paused.clear();
    assertEquals(List.of(new CopyPlan(chunk, candidate(3, 1))), planned(0));
  }
}
