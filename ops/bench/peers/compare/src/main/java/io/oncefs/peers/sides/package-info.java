/** The systems that run on the class path of a OnceFS installation. */
@NullMarked
package io.oncefs.peers.sides;

import org.jspecify.annotations.NullMarked;
