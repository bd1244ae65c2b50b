package io.oncefs.master.model;

import io.oncefs.protocol.FileProperties.Retention;

/**
 * The retention that is set on a file or directory.
 *
 * @param setLedMillis when it was set, in {@linkplain Stamp#clusterTimeMillis cluster time}
 */
public record RetentionRow(Retention retention, long setLedMillis) {}
