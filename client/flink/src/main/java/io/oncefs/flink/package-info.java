/** The Flink file system plugin for {@code oncefs://}. */
@NullMarked
package io.oncefs.flink;

import org.jspecify.annotations.NullMarked;
