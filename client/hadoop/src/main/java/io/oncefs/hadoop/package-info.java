/** The Hadoop file system for {@code oncefs://}, built on the public Java client. */
@NullMarked
package io.oncefs.hadoop;

import org.jspecify.annotations.NullMarked;
