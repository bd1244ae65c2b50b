package io.oncefs.protocol.mirror;

import io.oncefs.common.ClusterId;

/**
 * The cluster that a mirror copies from, as its process has last seen it.
 *
 * @param masters the addresses that the process uses, separated by commas
 * @param level the number of its feature level
 */
public record SourceCluster(ClusterId id, String masters, int level) {}
