package io.oncefs.master.model.row;

import io.oncefs.protocol.file.FileProperties.Retention;

/**
 * The retention that is set on a file or directory.
 *
 * @param sinceClusterTimeMillis when it was set, in {@linkplain
 *     io.oncefs.master.model.Stamp#clusterTimeMillis cluster time}
 */
public record RetentionRow(Retention retention, long sinceClusterTimeMillis) {}
