package io.oncefs.master.ratis.workaround;

import java.net.SocketAddress;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Secures the Raft port. Ratis encrypts connections, but it authorizes nobody. */
public interface RaftTls {
  /** Whether connections to other masters use TLS. */
  boolean connectsWithTls();

  KeyManager keyManager();

  /** Accepts only the servers that are masters of this cluster. */
  TrustManager trustManager();

  /** Returns the server's end of a new connection. */
  SSLEngine newEngine();

  /**
   * Whether the peer is a master of this cluster. A refusal is audited.
   *
   * @param session null for a plaintext connection
   */
  boolean admits(@Nullable SSLSession session, SocketAddress peer);
}
