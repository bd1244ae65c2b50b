/** The workloads that all systems share, and the process that runs them for one system. */
@NullMarked
package io.oncefs.peers.worker;

import org.jspecify.annotations.NullMarked;
