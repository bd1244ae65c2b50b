package io.oncefs.master.model.row;

import io.oncefs.common.FileId;

/**
 * The progress of copying one directory into a snapshot.
 *
 * @param copy the directory in the snapshot
 * @param copiedThrough the name of the last entry that was visited; empty before the first
 */
public record DirectoryCopy(FileId copy, String copiedThrough) {}
