package io.oncefs.master.model.row;

/**
 * A snapshot of a directory tree.
 *
 * @param source the path that the directory had then
 */
public record SnapshotRow(String source, long createdMillis) {}
