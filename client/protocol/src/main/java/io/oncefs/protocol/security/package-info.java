/** Users, permissions, and the signed tokens and handles that prove access. */
@NullMarked
package io.oncefs.protocol.security;

import org.jspecify.annotations.NullMarked;
