/**
 * The serving end of gRPC and of the large-read protocol, with its limits on connections and
 * memory.
 */
@NullMarked
package io.oncefs.wire.server;

import org.jspecify.annotations.NullMarked;
