package io.oncefs.client;

/**
 * The change feed of a directory tree.
 *
 * @param path the directory
 * @param retention for how long and up to what size it keeps events
 * @param events the number of events that it keeps now
 * @param bytes their size
 * @param mirrored whether a mirror has used it. Disabling it stops such a mirror for good.
 */
public record FeedInfo(
    String path, Retention retention, long events, long bytes, boolean mirrored) {}
