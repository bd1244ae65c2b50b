package io.oncefs.master.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerCalls.Failure;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.ratis.membership.MasterQuorum;
import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.runtime.real.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes on loopback in this process, with timing for tests. */
public final class TestQuorum implements AutoCloseable {
  public static final ClusterId CLUSTER = new ClusterId(new Id128(0xC1, 0x57E4));
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** So many leaders are asked for one command. */
  private static final int TERMS_MAX = 3;

  /** For a node that is alone. */
  public static final PeerCalls NOBODY =
      (node, address, answer, silence) -> silence.accept(Failure.NO_ANSWER);

  private static final RaftTiming TIMING =
      new RaftTiming(Duration.ofMillis(500), Duration.ofMillis(900), Duration.ofSeconds(2));

  /** For a node that is not to stand while a test runs. */
  public static final RaftTiming PATIENT =
      new RaftTiming(Duration.ofMinutes(2), Duration.ofMinutes(3), Duration.ofSeconds(30));

  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

  /**
   * Formats and starts so many nodes below the directory, and waits until each has an entry: the
   * vote of one that has none does not count.
   */
  public static TestQuorum start(int size, Path directory, UnaryOperator<RatisConfig> change)
      throws IOException {
    return start(below(directory, size), change);
  }

  /** Starts one node in each of the directories. */
  static TestQuorum start(List<Path> directories, UnaryOperator<RatisConfig> change)
      throws IOException {
    TestQuorum quorum = formatted(directories, change);
    for (TestNode node : quorum.nodes) {
      node.start();
    }
    until(() -> quorum.running().allMatch(node -> node.position().index() >= 0));
    return quorum;
  }

  public static TestQuorum formatted(int size, Path directory, UnaryOperator<RatisConfig> change)
      throws IOException {
    return formatted(below(directory, size), change);
  }

  private static List<Path> below(Path directory, int size) {
    return IntStream.range(0, size).mapToObj(i -> directory.resolve("m" + i)).toList();
  }

  private static TestQuorum formatted(List<Path> directories, UnaryOperator<RatisConfig> change)
      throws IOException {
    int size = directories.size();
    MasterQuorum quorum = MasterQuorum.of(CLUSTER, freeAddresses(size));
    TestQuorum formatted = new TestQuorum();
    for (int i = 0; i < size; i++) {
      RatisConfig config = RatisConfig.standard(quorum, quorum.members().get(i)).withTiming(TIMING);
      TestNode node = new TestNode(change.apply(config), directories.get(i), formatted::ask);
      node.format();
      formatted.nodes.add(node);
    }
    return formatted;
  }

  private void ask(
      NodeId node, String address, Consumer<PeerStatus> answer, Consumer<Failure> silence) {
    Optional<TestNode> asked =
        nodes.stream().filter(each -> each.member.id().equals(node)).findFirst();
    asked.ifPresentOrElse(
        each -> each.ask(answer, silence), () -> silence.accept(Failure.NO_ANSWER));
  }

  public static List<String> freeAddresses(int count) throws IOException {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      addresses.add("127.0.0.1:" + FreePorts.one());
    }
    return addresses;
  }

  /** The one takes the other's place in what {@link #nodes} lists and {@link #stop} ends. */
  public void put(TestNode successor, TestNode former) {
    nodes.set(nodes.indexOf(former), successor);
  }

  public List<TestNode> nodes() {
    return nodes;
  }

  public Stream<TestNode> running() {
    return nodes.stream().filter(TestNode::isRunning);
  }

  public Stream<TestNode> others(TestNode node) {
    return running().filter(other -> other != node);
  }

  public TestNode leader() {
    while (true) {
      Optional<TestNode> leader = running().filter(node -> node.log().isReadyLeader()).findFirst();
      if (leader.isPresent()) {
        return leader.get();
      }
      until(() -> running().anyMatch(node -> node.log().isReadyLeader()));
    }
  }

  /** Nodes that run and do not lead, once they know who does. */
  public List<TestNode> followers() {
    NodeId leader = leader().member.id();
    List<TestNode> followers = running().filter(node -> !node.member.id().equals(leader)).toList();
    until(() -> followers.stream().allMatch(node -> leader.equals(node.status().leader())));
    return followers;
  }

  /**
   * Submits a command that is new through whoever leads, until it is applied. A leader may end its
   * term at any time; the next one that is ready has applied all that is left of it.
   */
  public void submit(String command) throws Exception {
    for (int terms = 1; ; terms++) {
      TestNode asked = leader();
      long term = asked.division().getInfo().getCurrentTerm();
      try {
        asked.submit(command).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (ExecutionException failed) {
        if (terms == TERMS_MAX || !asked.faults.isEmpty()) {
          throw failed;
        }
        await("a later term after " + failed)
            .atMost(PATIENCE)
            .until(() -> leader().status().term() > term);
        if (leader().commands().contains(command)) {
          return;
        }
      }
    }
  }

  public void untilAllHold(List<String> commands) {
    until(() -> running().allMatch(node -> node.commands().equals(commands)));
  }

  public static Throwable failureOf(CompletableFuture<?> future) {
    return assertThrows(
            ExecutionException.class, () -> future.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
        .getCause();
  }

  public static void until(BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      return;
    }
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition::getAsBoolean);
  }

  /** Kills them at the same time. */
  public CompletableFuture<Void> killAll(List<TestNode> condemned) {
    return all(condemned, TestNode::kill);
  }

  private static CompletableFuture<Void> all(List<TestNode> nodes, Consumer<TestNode> action) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(node -> CompletableFuture.runAsync(() -> action.accept(node)))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Closes them all; they may be started again. */
  public void stop() {
    all(nodes, TestNode::close).join();
  }

  @Override
  public void close() {
    stop();
  }
}
