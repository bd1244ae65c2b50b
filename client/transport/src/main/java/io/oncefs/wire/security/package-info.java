/**
 * Certificates, the authentication of connections, and the audit log.
 *
 * <p>TLS ends beneath gRPC, and client certificates are verified after the handshake. One port can
 * then serve TLS and plaintext during a migration, a refused client is told why, and no list of CAs
 * is fixed when a server starts.
 */
@NullMarked
package io.oncefs.wire.security;

import org.jspecify.annotations.NullMarked;
