package io.oncefs.master.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.Placement.PreviousChunk;
import io.oncefs.master.policy.Placement.Request;
import io.oncefs.master.policy.Placement.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static final long GIB = 1L << 30;
  private static final long CHUNK = 64L << 20;

  private final List<Target> servers = new ArrayList<>();
  private PlacementAffinity affinity = PlacementAffinity.none();
  private String writerRack = "";

  @Test
  void theWritersRackGetsThePrimaryAlthoughOtherRacksHaveLessLoad() {
    add(1, "a", 0);
    add(2, "b", 0);
    add(3, "c", 0);
    add(4, "d", 90);
    writerRack = "d";
    assertEquals(4, choose(3, 2, (PreviousChunk) null, 1).get(0));
  }

  @Test
  void aFailedPrimaryIsReplacedWithinTheWritersRackIfPossible() {
    add(1, "a", 0);
    add(2, "b", 0);
    add(3, "c", 0);
    writerRack = "a";
    PreviousChunk failed = new PreviousChunk(store(1), true);
    assertNotEquals(1, choose(3, 2, failed, 1).get(0));

    add(4, "a", 90);
    assertEquals(4, choose(3, 2, failed, 1).get(0));
  }

  @Test
  void anUntrustedServerInTheWritersRackIsNotUsed() {
    addUntrusted(1);
    add(2, "b", 0);
    add(3, "c", 0);
    writerRack = "a";
    assertEquals(Set.of(2, 3), new HashSet<>(choose(3, 2, (PreviousChunk) null, 1)));
  }

  @Test
  void differentRacksComeBeforeLessLoad() {
    add(1, "a", 0);
    add(2, "a", 0);
    add(3, "b", 50);
    add(4, "c", 90);
    List<Integer> chosen = choose(3, 2, (PreviousChunk) null, 1);
    assertTrue(chosen.containsAll(List.of(3, 4)), chosen::toString);
  }

  @Test
  void withinOneRackTheLeastLoadedAreChosen() {
    for (int i = 1; i <= 6; i++) {
      add(i, "a", i * 10);
    }
    assertEquals(Set.of(1, 2, 3), new HashSet<>(choose(3, 2, (PreviousChunk) null, 1)));
  }

  @Test
  void equalServersShareThePrimaries() {
    for (int i = 1; i <= 3; i++) {
      add(i, "a", 0);
    }
    Set<Integer> primaries = new HashSet<>();
    for (long entropy = 0; entropy < 50; entropy++) {
      primaries.add(choose(3, 2, (PreviousChunk) null, entropy).get(0));
    }
    assertEquals(Set.of(1, 2, 3), primaries);
  }

  @Test
  void choosesAnotherPrimaryAfterAFailure() {
    for (int i = 1; i <= 3; i++) {
      add(i, "a", 0);
    }
    for (long entropy = 0; entropy < 50; entropy++) {
      assertNotEquals(2, choose(3, 2, 2, entropy).get(0));
    }
    servers.clear();
    add(2, "a", 0);
    assertEquals(List.of(2), choose(1, 1, 2, 7));
  }

  @Test
  void keepsThePrimaryUnlessItHasMorePrimariesThanOthers() {
    addWithPrimaries(1, 4);
    addWithPrimaries(2, 3);
    addWithPrimaries(3, 4);
    for (long entropy = 0; entropy < 50; entropy++) {
      assertEquals(1, choose(3, 2, new PreviousChunk(store(1), false), entropy).get(0));
    }
    servers.set(0, withPrimaries(1, 5));
    for (long entropy = 0; entropy < 50; entropy++) {
      assertEquals(2, choose(3, 2, new PreviousChunk(store(1), false), entropy).get(0));
    }
  }

  @Test
  void aNewlyStartedServerIsPrimaryOnlyAsALastResort() {
    servers.add(new Target(server(1, "a"), true, false, 100 * GIB, 0, 0));
    add(2, "a", 7);
    add(3, "a", 7);
    for (long entropy = 0; entropy < 50; entropy++) {
      assertEquals(3, choose(3, 2, 2, entropy).get(0));
    }
    servers.subList(1, 3).clear();
    assertEquals(List.of(1), choose(1, 1, (PreviousChunk) null, 7));
  }

  @Test
  void aServerThatIsNotTrustedIsTakenOnlyToReachTheMinimum() {
    add(1, "a", 0);
    add(2, "a", 0);
    addUntrusted(3);
    addUntrusted(4);
    assertEquals(Set.of(1, 2), new HashSet<>(choose(3, 2, (PreviousChunk) null, 1)));
    servers.remove(1);
    List<Integer> chosen = choose(3, 2, (PreviousChunk) null, 1);
    assertEquals(2, chosen.size());
    assertEquals(1, chosen.get(0), "the untrusted server is not the primary");
  }

  @Test
  void spreadsReplicasOverTheRacksOfRandomClusters() {
    for (long seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      servers.clear();
      int racks = 1 + random.nextInt(5);
      for (int i = 1; i <= 1 + random.nextInt(12); i++) {
        add(i, "rack" + random.nextInt(racks), random.nextInt(100));
      }
      int goal = 1 + random.nextInt(5);
      List<Integer> chosen = choose(goal, 1, (PreviousChunk) null, seed);
      assertEquals(Math.min(goal, servers.size()), chosen.size());
      assertEquals(chosen.size(), new HashSet<>(chosen).size());
      Map<String, Long> taken = perRack(chosen);
      Map<String, Long> available =
          perRack(
              servers.stream().map(target -> (int) target.server().store().id().low()).toList());
      assertEquals(
          Math.min(goal, available.size()), taken.size(), "as many racks as possible are used");
      long most = Collections.max(taken.values());
      available.forEach((rack, count) ->
          assertTrue(
              taken.getOrDefault(rack, 0L) >= Math.min(count, most - 1),
              () -> rack + " has too few of " + taken));
    }
  }

  private Map<String, Long> perRack(List<Integer> numbers) {
    return numbers.stream()
        .map(each -> servers.get(each - 1).server().rack())
        .collect(Collectors.groupingBy(rack -> rack, Collectors.counting()));
  }

  @Test
  void aServerWithoutSpaceIsNotTaken() {
    add(1, "a", 0);
    servers.add(new Target(server(2, "a"), true, true, 4 * CHUNK - 1, 0, 0));
    servers.add(new Target(server(3, "a"), true, true, 4 * CHUNK, 0, 0));
    assertEquals(Set.of(1, 3), new HashSet<>(choose(3, 1, (PreviousChunk) null, 1)));
  }

  @Test
  void placesOneClientsTailsTogetherAndSpreadsTheClients() {
    for (int i = 1; i <= 12; i++) {
      add(i, "rack" + i % 3, i);
    }
    Map<List<Integer>, Integer> clientsByPrimary = new HashMap<>();
    for (int client = 0; client < 1_000; client++) {
      affinity = PlacementAffinity.of(new Id128(7, client * 0x9E3779B97F4A7C15L));
      List<Integer> chosen = choose(3, 2, (PreviousChunk) null, client);
      assertEquals(
          chosen,
          choose(3, 2, (PreviousChunk) null, -client),
          "the choice does not depend on the entropy");
      assertEquals(3, perRack(chosen).size());
      clientsByPrimary.merge(chosen.subList(0, 1), 1, Integer::sum);
    }
    assertEquals(12, clientsByPrimary.size());
    assertTrue(
        Collections.max(clientsByPrimary.values()) < 2 * 1_000 / 12, clientsByPrimary::toString);
  }

  @Test
  void aClientsPlacementDoesNotDependOnUnusedServers() {
    for (int i = 1; i <= 9; i++) {
      add(i, "a", 0);
    }
    affinity = PlacementAffinity.of(new Id128(7, 7));
    List<Integer> chosen = choose(3, 2, (PreviousChunk) null, 1);
    servers.removeIf(target -> !chosen.contains((int) target.server().store().id().low()));
    assertEquals(chosen, choose(3, 2, (PreviousChunk) null, 2));
  }

  @Test
  void affinityIgnoresAnOverloadedServer() {
    affinity = PlacementAffinity.after(List.of(store(1), store(2), store(3)));
    for (int i = 1; i <= 6; i++) {
      add(i, "a", i <= 3 ? Placement.AFFINITY_EXCESS_MAX - 1 : 0);
    }
    assertEquals(List.of(1, 2, 3), choose(3, 2, (PreviousChunk) null, 1));
    servers.set(
        1, new Target(server(2, "a"), true, true, 100 * GIB, Placement.AFFINITY_EXCESS_MAX, 0));
    assertFalse(choose(3, 2, (PreviousChunk) null, 1).contains(2));
  }

  @Test
  void affinityIgnoresAServerWithTooManyPrimaries() {
    affinity = PlacementAffinity.after(List.of(store(1), store(2), store(3)));
    addWithPrimaries(1, Placement.AFFINITY_EXCESS_MAX);
    addWithPrimaries(2, 1);
    addWithPrimaries(3, 1);
    assertEquals(1, choose(3, 2, (PreviousChunk) null, 1).get(0));
    servers.set(2, withPrimaries(3, 0));
    assertEquals(2, choose(3, 2, (PreviousChunk) null, 1).get(0));
  }

  /** A new or larger server gets its share of the clients, not all of them. */
  @Test
  void aMuchLargerServerDoesNotGetAllPrimaries() {
    for (int i = 1; i <= 5; i++) {
      servers.add(new Target(server(i, "a"), true, true, (i == 5 ? 300 : 100) * GIB, 0, 0));
    }
    Map<Integer, Integer> placements = new HashMap<>();
    for (int client = 0; client < 1_000; client++) {
      affinity = PlacementAffinity.of(new Id128(7, client * 0x9E3779B97F4A7C15L));
      placements.merge(choose(3, 2, (PreviousChunk) null, client).get(0), 1, Integer::sum);
    }
    assertTrue(Collections.max(placements.values()) < 2 * 1_000 / 5, placements::toString);
  }

  @Test
  void affinityIgnoresANearlyFullServer() {
    affinity = PlacementAffinity.after(List.of(store(1), store(2), store(3)));
    for (int i = 1; i <= 5; i++) {
      servers.add(new Target(server(i, "a"), true, true, (i == 2 ? 49 : 100) * GIB, 0, 0));
    }
    List<Integer> chosen = choose(3, 2, (PreviousChunk) null, 1);
    assertTrue(chosen.containsAll(List.of(1, 3)), chosen::toString);
    assertFalse(chosen.contains(2));
  }

  @Test
  void allTailsOfAFailedServerGetTheSameReplacement() {
    affinity = PlacementAffinity.after(List.of(store(2), store(3), store(1)));
    for (int i = 1; i <= 7; i++) {
      add(i, "a", 0);
    }
    Set<List<Integer>> placements = new HashSet<>();
    for (long entropy = 0; entropy < 50; entropy++) {
      assertEquals(3, choose(3, 2, 2, entropy).get(0));
    }
    servers.remove(1);
    for (long entropy = 0; entropy < 50; entropy++) {
      placements.add(choose(3, 2, 2, entropy));
    }
    assertEquals(1, placements.size(), placements::toString);
    assertTrue(placements.iterator().next().containsAll(List.of(3, 1)));
  }

  @Test
  void aChunkGetsOneDiskOfEachChunkserverAndAllDisksAreUsed() {
    for (int disk = 0; disk < 9; disk++) {
      String host = "host" + disk / 3;
      ServerRow row =
          new ServerRow(
              store(disk), new Generation(1), host + ":" + disk, host + ":99", "", 0, null);
      servers.add(new Target(row, true, true, 100 * GIB, 0, 0));
    }
    Set<Integer> used = new HashSet<>();
    for (long entropy = 0; entropy < 50; entropy++) {
      List<Integer> chosen = choose(5, 2, (PreviousChunk) null, entropy);
      assertEquals(List.of(0, 1, 2), chosen.stream().map(disk -> disk / 3).sorted().toList());
      used.addAll(chosen);
    }
    assertEquals(9, used.size());
    assertEquals(3, Placement.chunkservers(servers.stream()));
  }

  @Test
  void hostsThatAllAdvertiseOneHttpAddressAreDifferentChunkservers() {
    for (int host = 1; host <= 3; host++) {
      ServerRow row =
          new ServerRow(
              store(host), new Generation(1), "h" + host + ":1", "localhost:3", "", 0, null);
      servers.add(new Target(row, true, true, 100 * GIB, 0, 0));
    }
    assertEquals(3, choose(3, 2, (PreviousChunk) null, 0).size());
  }

  private List<Integer> choose(int goal, int minimum, Integer failedPrimary, long entropy) {
    return choose(
        goal,
        minimum,
        failedPrimary == null ? null : new PreviousChunk(store(failedPrimary), true),
        entropy);
  }

  private List<Integer> choose(int goal, int minimum, PreviousChunk previous, long entropy) {
    return Placement.choose(
            servers, new Request(goal, minimum, CHUNK, previous, affinity, writerRack), entropy)
        .stream()
        .map(Candidate::store)
        .map(store -> (int) store.id().low())
        .toList();
  }

  private void add(int number, String rack, int openChunks) {
    servers.add(new Target(server(number, rack), true, true, 100 * GIB, openChunks, 0));
  }

  private void addWithPrimaries(int number, int openPrimaries) {
    servers.add(withPrimaries(number, openPrimaries));
  }

  private static Target withPrimaries(int number, int openPrimaries) {
    return new Target(server(number, "a"), true, true, 100 * GIB, 4, openPrimaries);
  }

  private void addUntrusted(int number) {
    servers.add(new Target(server(number, "a"), false, true, 100 * GIB, 0, 0));
  }

  private static ServerRow server(int number, String rack) {
    return new ServerRow(store(number), new Generation(1), "h:" + number, "", rack, 0, null);
  }

  private static StoreId store(int number) {
    return new StoreId(new Id128(0, number));
  }

  @Test
  void withoutRacksDifferentHostsComeBeforeLessLoad() {
    for (int i = 1; i <= 4; i++) {
      ServerRow row =
          new ServerRow(
              store(i), new Generation(1), (i < 4 ? "one:" : "two:") + 3 * i, "", "", 0, null);
      servers.add(new Target(row, true, true, 100 * GIB, i < 4 ? 0 : 90, 0));
    }
    assertTrue(choose(3, 2, (PreviousChunk) null, 1).contains(4));
  }
}
