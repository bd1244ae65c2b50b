package io.oncefs.master.model;

/**
 * Holds the leader's clocks at the time it proposed a command. Applying a command reads no clock.
 *
 * @param wallMillis milliseconds since the epoch; used only for display, such as the times of files
 * @param clusterTimeMillis the total time for which the cluster has had a leader. It continues from
 *     the last logged value and grows with the leader's monotonic clock. All expiry uses it, so a
 *     jump of the wall clock expires nothing early.
 */
public record Stamp(long wallMillis, long clusterTimeMillis) {}
