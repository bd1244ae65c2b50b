package io.oncefs.master.security;

import io.oncefs.master.ratis.workaround.RaftTls;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.wire.security.AuthenticationFailed;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Admits only the masters of this cluster to the Raft port. */
public final class RaftPortSecurity implements RaftTls {
  private static final Set<Role> MASTERS = Set.of(Role.MASTER);

  private final Authenticator authenticator;
  private final Credentials credentials;
  private final SSLContext context;

  public RaftPortSecurity(Authenticator authenticator) {
    this.authenticator = authenticator;
    this.credentials = authenticator.credentials();
    this.context = credentials.jdkContext(MASTERS);
  }

  @Override
  public boolean connectsWithTls() {
    return credentials.connectsWithTls();
  }

  @Override
  public KeyManager keyManager() {
    return Objects.requireNonNull(credentials.keyManager());
  }

  @Override
  public TrustManager trustManager() {
    return credentials.trustManager(MASTERS);
  }

  @Override
  public SSLEngine newEngine() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {Credentials.PROTOCOL});
    parameters.setApplicationProtocols(new String[] {"h2"});
    parameters.setWantClientAuth(true);
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public boolean admits(@Nullable SSLSession session, SocketAddress peer) {
    String address = Authenticator.describe(peer);
    try {
      CallContext caller = authenticator.require(session, "").from(address);
      if (caller.roles().contains(Role.MASTER)) {
        return true;
      }
      authenticator.audit().denial(caller, "Connect", "raft", "this port is for masters only");
    } catch (AuthenticationFailed refused) {
      authenticator.audit().rejection(address, "raft", refused.reason());
    }
    return false;
  }

  @Override
  public String toString() {
    return credentials.settings().toString();
  }
}
