/** Certificates, the authentication of connections, and the audit log. */
@NullMarked
package io.oncefs.wire.security;

import org.jspecify.annotations.NullMarked;
