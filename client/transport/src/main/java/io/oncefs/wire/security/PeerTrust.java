package io.oncefs.wire.security;

import io.oncefs.protocol.CallContext.Role;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies servers during the handshake: their issuer, host name, cluster and role.
 *
 * <p>A client's certificate passes here, and {@link Authenticator} verifies it before any request
 * is served. The handshake proves only that the client holds the key. The client can therefore be
 * told why it is refused, which a TLS alert cannot do, and no list of issuers is fixed at startup.
 */
final class PeerTrust extends X509ExtendedTrustManager {
  private final Credentials credentials;
  private final Set<Role> serverRoles;

  PeerTrust(Credentials credentials, Set<Role> serverRoles) {
    this.credentials = credentials;
    this.serverRoles = serverRoles;
  }

  private void checkServer(X509Certificate[] chain, Credentials.PathCheck path)
      throws AuthenticationFailed {
    Role role;
    try {
      role = credentials.verify(chain, path).role();
    } catch (AuthenticationFailed invalid) {
      throw new AuthenticationFailed("the server's " + invalid.reason());
    }
    if (!serverRoles.contains(role)) {
      throw new AuthenticationFailed(
          "the server's certificate has the role "
              + CertificateIdentity.nameOf(role)
              + ", not "
              + serverRoles.stream()
                  .map(CertificateIdentity::nameOf)
                  .sorted()
                  .collect(Collectors.joining(" or ")));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkServer(chain, trust -> trust.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServer(chain, trust -> trust.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new AuthenticationFailed("the server's host name cannot be verified");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) {}

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
