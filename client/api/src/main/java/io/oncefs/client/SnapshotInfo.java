package io.oncefs.client;

/**
 * A snapshot, which is a read-only directory tree.
 *
 * @param path where it is
 * @param source the path that the original directory had when the snapshot was taken
 * @param createdMillis when it was taken, in milliseconds since the Unix epoch
 * @param complete false while it is being created; reads of it wait until then
 */
public record SnapshotInfo(String path, String source, long createdMillis, boolean complete) {}
