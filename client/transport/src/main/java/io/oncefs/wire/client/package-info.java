/** The calling end of gRPC and of the large-read protocol. */
@NullMarked
package io.oncefs.wire.client;

import org.jspecify.annotations.NullMarked;
