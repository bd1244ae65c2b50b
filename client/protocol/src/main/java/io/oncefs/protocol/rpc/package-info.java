/** The interfaces through which processes send and serve the protocol's messages. */
@NullMarked
package io.oncefs.protocol.rpc;

import org.jspecify.annotations.NullMarked;
