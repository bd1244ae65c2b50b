/** Encodes log entries and table rows as the Protobuf messages of {@code oncefs/log/v1}. */
@NullMarked
package io.oncefs.master.log.codec;

import org.jspecify.annotations.NullMarked;
