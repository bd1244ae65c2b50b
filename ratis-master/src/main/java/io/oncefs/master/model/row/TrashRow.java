package io.oncefs.master.model.row;

import io.oncefs.common.FileId;

/**
 * Stores a deletion that can be undone.
 *
 * @param path the original path
 * @param deletedMillis the wall-clock time of the deletion, used only for display
 * @param clusterTimeMillis the {@linkplain io.oncefs.master.model.Stamp#clusterTimeMillis cluster
 *     time} of the deletion, from which it expires
 */
public record TrashRow(FileId file, String path, long deletedMillis, long clusterTimeMillis) {}
