package io.oncefs.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs users in closed loops against a model of a disk with group commit, in virtual time. Every
 * request is checked for its order and its delay.
 */
class FairQueueTest {
  private static final long MILLISECOND = 1_000_000L;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final int SMALL = 1 << 10;
  private static final int LARGE = 128 << 10;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 10);
  }

  private record Write(int bytes, Runnable done) {}

  private static final class Server {
    final SimScheduler scheduler;
    final FairQueue queue;
    final long syncNanos;
    long nanosPerByte;
    int delays;
    boolean stalled;
    private List<Write> pending = new ArrayList<>();
    private boolean writing;

    Server(long seed, long syncNanos, long nanosPerByte) {
      this.scheduler = new SimScheduler(seed);
      this.syncNanos = syncNanos;
      this.nanosPerByte = nanosPerByte;
      SimHost host = new SimHost(scheduler, new FailOnFault());
      this.queue = new FairQueue(host.clock(), host.newLoop("queue"), () -> delays++);
    }

    static Server withFastSyncs(long seed) {
      return new Server(seed, 2 * MILLISECOND, 10);
    }

    static Server withSlowSyncs(long seed) {
      return new Server(seed, 20 * seed * MILLISECOND, 1);
    }

    void write(Write write) {
      pending.add(write);
      scheduler.after(MILLISECOND / 10, this::commit);
    }

    private void commit() {
      if (writing || stalled || pending.isEmpty()) {
        return;
      }
      List<Write> group = pending;
      pending = new ArrayList<>();
      writing = true;
      long nanos = syncNanos + nanosPerByte * group.stream().mapToLong(Write::bytes).sum();
      scheduler.after(
          (long) (nanos * scheduler.random().nextDouble(0.8, 1.2)),
          () -> {
            writing = false;
            group.forEach(each -> each.done().run());
            scheduler.after(MILLISECOND / 10, this::commit);
          });
    }

    void run(long nanos) {
      long end = scheduler.nowNanos() + nanos;
      scheduler.after(nanos, () -> {});
      while (scheduler.nowNanos() < end) {
        scheduler.step();
      }
    }

    /** Lets the share settle, and then measures the users. */
    void measure(User... users) {
      run(8 * SECOND);
      delays = 0;
      Stream.of(users).forEach(each -> each.latencies.clear());
      run(20 * SECOND);
    }
  }

  private static final class User {
    final List<Long> latencies = new ArrayList<>();
    int submitted;
    int started;
    long delayNanosMax;
    long pauseNanos;
    boolean stopped;
    boolean refused;
    private final Server server;
    private final String name;
    private final int bytes;

    User(Server server, String name, int outstanding, int bytes) {
      this.server = server;
      this.name = name;
      this.bytes = bytes;
      for (int i = 0; i < outstanding; i++) {
        send();
      }
    }

    private void send() {
      if (stopped) {
        return;
      }
      int number = submitted++;
      long sentNanos = server.scheduler.nowNanos();
      server.queue.submit(
          name,
          bytes,
          ticket -> {
            assertEquals(started++, number, "the order of " + name);
            delayNanosMax = Math.max(delayNanosMax, server.scheduler.nowNanos() - sentNanos);
            assertTrue(delayNanosMax <= FairQueue.DELAY_NANOS_MAX + MILLISECOND);
            server.write(
                new Write(
                    bytes,
                    () -> {
                      ticket.finish(!refused);
                      latencies.add(server.scheduler.nowNanos() - sentNanos);
                      server.scheduler.after(pauseNanos, this::send);
                    }));
          });
    }

    long p99() {
      return latencies.stream().sorted().toList().get(latencies.size() * 99 / 100);
    }

    int served() {
      return latencies.size();
    }
  }

  private static User alone(Server server, int outstanding, int bytes) {
    User user = new User(server, "alone", outstanding, bytes);
    server.measure(user);
    assertEquals(0, user.delayNanosMax, "the delay of a user who is alone");
    return user;
  }

  private static void assertKeepsHalf(int alone, int together) {
    assertTrue(together >= alone / 2, together + " of " + alone);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aQuietUserStaysFastBesideAFlood(long seed) {
    Server server = Server.withFastSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    User quiet = new User(server, "quiet", 1, SMALL);
    server.measure(flooder, quiet);

    long p99Alone = alone(Server.withFastSyncs(seed), 1, SMALL).p99();
    // Without delays, each commit would have 16 MiB, and take over 60 times as long.
    assertTrue(quiet.p99() <= 5 * p99Alone, quiet.p99() + " ns against " + p99Alone);
    assertEquals(0, quiet.delayNanosMax);
    assertKeepsHalf(alone(Server.withFastSyncs(seed), 128, LARGE).served(), flooder.served());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aUserWhoSendsRarelyIsProtectedToo(long seed) {
    Server server = Server.withFastSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    User quiet = new User(server, "quiet", 1, SMALL);
    quiet.pauseNanos = 100 * seed * MILLISECOND;
    server.run(10 * SECOND);
    server.measure(flooder, quiet);

    assertTrue(quiet.p99() < flooder.p99() / 10, quiet.p99() + " ns");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void unequalFloodsGetEqualThroughputBesideAQuietUser(long seed) {
    Server server = Server.withFastSyncs(seed);
    User heavy = new User(server, "heavy", 128, LARGE);
    User lighter = new User(server, "lighter", 32, LARGE);
    server.measure(heavy, lighter, new User(server, "quiet", 1, SMALL));

    assertEquals(1, (double) heavy.served() / lighter.served(), 0.1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void twoBusyUsersOfASlowDiskAreNotDelayed(long seed) {
    Server server = Server.withSlowSyncs(seed);
    User first = new User(server, "first", 128, LARGE);
    User second = new User(server, "second", 40, LARGE);
    server.measure(first, second);

    assertEquals(0, first.delayNanosMax + second.delayNanosMax);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aFloodKeepsHalfOfItsThroughputWhenDelaysDoNotHelp(long seed) {
    Server server = Server.withSlowSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    server.measure(flooder, new User(server, "quiet", 1, SMALL));

    assertKeepsHalf(alone(Server.withSlowSyncs(seed), 128, LARGE).served(), flooder.served());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theDelaysEndWhenTheQuietUserLeaves(long seed) {
    Server server = Server.withFastSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    User quiet = new User(server, "quiet", 1, SMALL);
    server.run(5 * SECOND);
    assertTrue(server.delays > 0);

    quiet.stopped = true;
    server.run(3 * SECOND);
    server.delays = 0;
    flooder.latencies.clear();
    server.run(SECOND);

    assertEquals(0, server.delays);
    assertTrue(flooder.served() > 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void delayedRequestsStartAlthoughNothingFinishes(long seed) {
    Server server = Server.withFastSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    server.measure(new User(server, "quiet", 1, SMALL));
    assertTrue(flooder.started < flooder.submitted);

    server.stalled = true;
    server.run(2 * SECOND);

    assertEquals(flooder.submitted, flooder.started);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRequestStartsOnceAndInOrderWhileUsersAndTheDiskChange(long seed) {
    Server server = Server.withFastSyncs(seed);
    SplittableRandom random = new SplittableRandom(seed);
    User servers = new User(server, FairShares.NO_USER, 8, LARGE);
    List<User> users = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      users.add(new User(server, "user" + i, 1 << random.nextInt(9), 1 << random.nextInt(19)));
      server.nanosPerByte = 1L + random.nextInt(30);
      server.run(random.nextLong(3 * SECOND));
      users.forEach(each -> each.stopped |= random.nextInt(4) == 0);
    }
    users.forEach(each -> each.stopped = true);
    server.run(20 * SECOND);

    users.forEach(each -> assertEquals(each.submitted, each.served()));
    assertEquals(0, servers.delayNanosMax);
    assertTrue(server.delays > 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void refusedRequestsDoNotRaiseTheShare(long seed) {
    Server server = Server.withFastSyncs(seed);
    User flooder = new User(server, "flooder", 128, LARGE);
    User quiet = new User(server, "quiet", 1, SMALL);
    server.run(5 * SECOND);
    quiet.latencies.clear();

    flooder.refused = true;
    server.run(2 * SECOND);

    assertTrue(quiet.p99() < 20 * MILLISECOND, quiet.p99() + " ns");
  }
}
