/** The exactly-once sink connector for Kafka Connect. */
@NullMarked
package io.oncefs.kafka;

import org.jspecify.annotations.NullMarked;
