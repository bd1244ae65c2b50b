package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.HostPort;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.config.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks and waits for the addresses of this machine. {@code cron} starts servers at boot, possibly
 * before the network is up and their address is assigned.
 */
final class OwnAddresses {
  /** How long to wait for the network to come up. */
  static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(60);

  private static final List<String> WILDCARDS = List.of("0.0.0.0", "::", "[::]");

  private final Predicate<String> isLocal;
  private final Duration timeout;
  private final Consumer<String> progress;

  /**
   * Uses the machine's real addresses.
   *
   * @param timeout how long to wait for an address
   * @param progress receives a message before a wait
   */
  OwnAddresses(Duration timeout, Consumer<String> progress) {
    this(OwnAddresses::isLocal, timeout, progress);
  }

  /** Uses a predicate instead of the machine's real addresses, for tests. */
  OwnAddresses(Predicate<String> isLocal, Duration timeout, Consumer<String> progress) {
    this.isLocal = isLocal;
    this.timeout = timeout;
    this.progress = progress;
  }

  private static boolean isLocal(String host) {
    return WILDCARDS.contains(host) || Quorum.isLocal(host + ":1");
  }

  /** Fails unless a server on this machine can listen on the host. */
  static void require(String host) throws CommandFailure {
    if (!isLocal(host)) {
      throw new CommandFailure(
          ExitCode.USAGE, host + " is not an address of this machine", "hostname -I");
    }
  }

  /**
   * Parses the host by which others are to reach this machine.
   *
   * @param option where the user typed it
   * @return the host as it is written before {@code :port}
   */
  static String advertised(String option, String typed) throws CommandFailure {
    try {
      return HostPort.parseAdvertisedHost(typed);
    } catch (IllegalArgumentException unusable) {
      throw new CommandFailure(
          ExitCode.USAGE, option + " " + unusable.getMessage(), "hostname -I", unusable);
    }
  }

  /** Fails for a host that does not identify this machine to others, such as a wildcard. */
  static void requireAdvertisable(String host) throws CommandFailure {
    advertised("the host", host);
  }

  /**
   * Fails if the host resolves to loopback, which other hosts cannot reach.
   *
   * @param next the remedy to suggest
   */
  static void requireReachable(String host, String next) throws CommandFailure {
    Optional<String> loopback = Quorum.loopback(host + ":1");
    if (loopback.isPresent()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          host
              + " resolves to "
              + loopback.get()
              + " on this machine, which other hosts cannot reach",
          next);
    }
  }

  /** Waits until one of the hosts is an address of this machine again, or the timeout expires. */
  void awaitOneOf(List<String> hosts) throws InterruptedException {
    if (hosts.stream().anyMatch(isLocal)) {
      return;
    }
    String what = String.join(" or ", hosts) + " to be an address of this machine";
    progress.accept("waiting for " + what);
    try {
      Await.until(what, timeout, () -> hosts.stream().anyMatch(isLocal));
    } catch (Await.TimedOut expired) {
      // The step that needs the address reports the error and the remedy.
    }
  }
}
