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

/** Runs a Raft group on loopback in this process, with timeouts for tests. */
public final class TestQuorum implements AutoCloseable {
  public static final ClusterId CLUSTER = new ClusterId(new Id128(0xC1, 0x57E4));
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The most leaders that one command is submitted to. */
  private static final int TERMS_MAX = 3;

  /** The peer calls of a node without peers. */
  public static final PeerCalls NO_PEERS =
      (node, address, answer, onFailure) -> onFailure.accept(Failure.NO_ANSWER);

  private static final RaftTiming TIMING =
      new RaftTiming(Duration.ofMillis(500), Duration.ofMillis(900), Duration.ofSeconds(2));

  /** The timeouts of a node that must not start an election during a test. */
  public static final RaftTiming NO_ELECTIONS =
      new RaftTiming(Duration.ofMinutes(2), Duration.ofMinutes(3), Duration.ofSeconds(30));

  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

  /**
   * Formats and starts this many nodes in the directory. Waits until each has an entry, because the
   * vote of a node without one does not count.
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
      NodeId node, String address, Consumer<PeerStatus> answer, Consumer<Failure> onFailure) {
    Optional<TestNode> target =
        nodes.stream().filter(each -> each.member.id().equals(node)).findFirst();
    target.ifPresentOrElse(
        each -> each.ask(answer, onFailure), () -> onFailure.accept(Failure.NO_ANSWER));
  }

  public static List<String> freeAddresses(int count) throws IOException {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      addresses.add("127.0.0.1:" + FreePorts.one());
    }
    return addresses;
  }

  /** Replaces a node in the list that {@link #nodes} returns and {@link #stop} closes. */
  public void replace(TestNode successor, TestNode former) {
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

  /** Returns the running followers, once they know the leader. */
  public List<TestNode> followers() {
    NodeId leader = leader().member.id();
    List<TestNode> followers = running().filter(node -> !node.member.id().equals(leader)).toList();
    until(() -> followers.stream().allMatch(node -> leader.equals(node.status().leader())));
    return followers;
  }

  /**
   * Submits a unique command through the current leader, and retries until it is applied. After a
   * change of leader, the new one's tables show whether the earlier attempt took effect.
   */
  public void submit(String command) throws Exception {
    for (int terms = 1; ; terms++) {
      TestNode target = leader();
      long term = target.division().getInfo().getCurrentTerm();
      try {
        target.submit(command).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (ExecutionException failed) {
        if (terms == TERMS_MAX || !target.faults.isEmpty()) {
          throw failed;
        }
        await("a later term after " + failed)
            .atMost(TIMEOUT)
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
            ExecutionException.class, () -> future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
        .getCause();
  }

  public static void until(BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      return;
    }
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition::getAsBoolean);
  }

  /** Kills the nodes concurrently. */
  public CompletableFuture<Void> killAll(List<TestNode> victims) {
    return all(victims, TestNode::kill);
  }

  private static CompletableFuture<Void> all(List<TestNode> nodes, Consumer<TestNode> action) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(node -> CompletableFuture.runAsync(() -> action.accept(node)))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Closes all nodes. They can be started again. */
  public void stop() {
    all(nodes, TestNode::close).join();
  }

  @Override
  public void close() {
    stop();
  }
}
