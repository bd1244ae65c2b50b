package io.oncefs.ops.http.health;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import io.oncefs.common.HostPort;
import io.oncefs.ops.http.view.NodeView;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a server shows of its security: a warning, metrics, and the expiry of its certificate. */
public final class SecurityStatus {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityStatus.class);

  private static final Duration WARN_BEFORE = Duration.ofDays(14);

  private SecurityStatus() {}

  /** Registers the metrics of a server that has started, and logs its warning. */
  public static void publish(NodeView server, Clock clock) {
    warning(server).ifPresent(LOG::warn);
    Authenticator authenticator = server.authenticator();
    Credentials credentials = authenticator.credentials();
    server
        .metrics()
        .counter(
            "security.denials",
            () ->
                new Counter() {
                  @Override
                  public long getCount() {
                    return authenticator.audit().denials();
                  }
                });
    if (credentials.isEnabled()) {
      server
          .metrics()
          .gauge(
              "security.certificate-expiry-seconds",
              () -> (Gauge<Long>) () -> left(credentials, clock).toSeconds());
    }
  }

  /** Returns the warning for a server that accepts plaintext beyond loopback. */
  public static Optional<String> warning(NodeView server) {
    return server.authenticator().credentials().requiresTls()
        ? Optional.empty()
        : plaintextWarning(server.address());
  }

  /** Returns the warning for plaintext at this address, unless it is loopback. */
  private static Optional<String> plaintextWarning(String address) {
    return isLoopback(address)
        ? Optional.empty()
        : Optional.of(
            address
                + " accepts plaintext: anyone who reaches it can read, change or delete everything;"
                + " see oncefs pki --help");
  }

  /** Returns a problem if this server's certificate or its CA expires within two weeks. */
  static List<Problem> problems(NodeView server) {
    Credentials credentials = server.authenticator().credentials();
    if (!credentials.isEnabled()) {
      return List.of();
    }
    Duration left = left(credentials, new RealHost(new HaltOnFault()).clock());
    return left.compareTo(WARN_BEFORE) > 0
        ? List.of()
        : List.of(
            new Problem(
                "CERTIFICATE_EXPIRING",
                1,
                left.isNegative() ? Problem.UNHEALTHY : Problem.DEGRADED,
                "the certificate of "
                    + server.address()
                    + (left.isNegative() ? " expired on " : " expires on ")
                    + credentials.expiry(),
                "oncefs pki renew --help"));
  }

  private static boolean isLoopback(String address) {
    try {
      return InetAddress.getByName(HostPort.parse(address).host()).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  private static Duration left(Credentials credentials, Clock clock) {
    return Duration.between(Instant.ofEpochMilli(clock.wallMillis()), credentials.expiry());
  }
}
