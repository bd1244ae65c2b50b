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
 * The addresses of this machine. {@code cron} starts its servers when it boots, which may be before
 * the network is up: then what was an address of it is none yet.
 */
final class OwnAddresses {
  /** For a network that comes up. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final List<String> EVERYWHERE = List.of("0.0.0.0", "::", "[::]");

  private final Predicate<String> isHere;
  private final Duration limit;
  private final Consumer<String> say;

  /**
   * As the machine has them.
   *
   * @param limit how long one is waited for
   * @param say hears which one
   */
  OwnAddresses(Duration limit, Consumer<String> say) {
    this(OwnAddresses::isHere, limit, say);
  }

  /** As somebody else says. */
  OwnAddresses(Predicate<String> isHere, Duration limit, Consumer<String> say) {
    this.isHere = isHere;
    this.limit = limit;
    this.say = say;
  }

  private static boolean isHere(String host) {
    return EVERYWHERE.contains(host) || Quorum.isHere(host + ":1");
  }

  /** Fails if nothing on this machine could listen there. */
  static void require(String host) throws CommandFailure {
    if (!isHere(host)) {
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
  static void requireOne(String host) throws CommandFailure {
    advertised("the host", host);
  }

  /**
   * Fails if other hosts would look for this machine on their own.
   *
   * @param next what helps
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

  /** Waits until one of them, which was one before, is an address of this machine. */
  void awaitOneOf(List<String> hosts) throws InterruptedException {
    if (hosts.stream().anyMatch(isHere)) {
      return;
    }
    String what = String.join(" or ", hosts) + " to be an address of this machine";
    say.accept("waiting for " + what);
    try {
      Await.until(what, limit, () -> hosts.stream().anyMatch(isHere));
    } catch (Await.TookTooLong moved) {
      // Who needs it says so, and what helps.
    }
  }
}
