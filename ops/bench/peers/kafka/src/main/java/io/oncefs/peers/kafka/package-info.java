/** Apache Kafka as a peer. */
@NullMarked
package io.oncefs.peers.kafka;

import org.jspecify.annotations.NullMarked;
