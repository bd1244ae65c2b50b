/** HDFS as a peer. */
@NullMarked
package io.oncefs.peers.hdfs;

import org.jspecify.annotations.NullMarked;
