package io.oncefs.wire.security;

import io.oncefs.protocol.CallContext;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Decides who is at the other end of a connection to one server. Thread-safe. */
public final class Authenticator {
  /** How often the identity of an open connection is verified again. */
  public static final long RECHECK_SECONDS = 2;

  /** The authenticator of a server without TLS, which trusts every caller. */
  public static final Authenticator NONE = new Authenticator(Credentials.PLAINTEXT);

  /** Verifies bearer tokens. It is called on network threads. */
  public interface TokenVerifier {
    CallContext verify(String token) throws AuthenticationFailed;
  }

  private final Credentials credentials;
  private final Audit audit = new Audit();
  private final Map<String, Integer> connections = new HashMap<>();
  private volatile @Nullable TokenVerifier tokens;

  public Authenticator(Credentials credentials) {
    this.credentials = credentials;
  }

  /** Makes this server accept bearer tokens, which only masters can verify. */
  public void acceptTokens(TokenVerifier verifier) {
    tokens = verifier;
  }

  public Credentials credentials() {
    return credentials;
  }

  public Audit audit() {
    return audit;
  }

  /**
   * Identifies a caller by its certificate, or else by its bearer token.
   *
   * @param session null for a plaintext connection
   * @param token empty if none was presented
   * @return null if the caller presented nothing and TLS is required
   */
  public @Nullable CallContext identify(@Nullable SSLSession session, String token)
      throws AuthenticationFailed {
    if (session == null) {
      if (credentials.requiresTls()) {
        throw new AuthenticationFailed("this port expects TLS; set oncefs.tls.dir");
      }
      return CallContext.UNAUTHENTICATED;
    }
    X509Certificate[] chain = chainOf(session);
    if (chain.length > 0) {
      CertificateIdentity peer = credentials.verifyClient(chain);
      return CallContext.of(
          peer.principal(), peer.role(), peer.groups(), CallContext.Method.CERTIFICATE);
    }
    if (token.isEmpty()) {
      return credentials.requiresTls() ? null : CallContext.UNAUTHENTICATED;
    }
    TokenVerifier verifier = tokens;
    if (verifier == null) {
      throw new AuthenticationFailed("only masters accept bearer tokens; present a certificate");
    }
    return verifier.verify(token);
  }

  /** Like {@link #identify}, but a caller must present something. */
  public CallContext require(@Nullable SSLSession session, String token)
      throws AuthenticationFailed {
    CallContext caller = identify(session, token);
    if (caller == null) {
      throw new AuthenticationFailed("no client certificate or bearer token was presented");
    }
    return caller;
  }

  private static X509Certificate[] chainOf(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException none) {
      return new X509Certificate[0];
    }
  }

  /** Counts one more connection of a user or an address, unless it has the maximum already. */
  public synchronized boolean tryAcquire(String holder, int max) {
    if (connections.getOrDefault(holder, 0) >= max) {
      return false;
    }
    connections.merge(holder, 1, Integer::sum);
    return true;
  }

  public synchronized void release(String holder) {
    connections.computeIfPresent(holder, (same, count) -> count == 1 ? null : count - 1);
  }

  /** Formats a peer's address for the audit log, without a name lookup. */
  public static String describe(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress peer && peer.getAddress() != null
        ? peer.getAddress().getHostAddress() + ":" + peer.getPort()
        : String.valueOf(address);
  }
}
