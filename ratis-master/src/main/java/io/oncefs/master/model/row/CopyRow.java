package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import io.oncefs.protocol.mirror.MirrorCopy;
import org.jspecify.annotations.Nullable;

/**
 * Stores which file a file in a mirror is a copy of. {@link MirrorCopy} describes the fields.
 *
 * @param former in a reversed mirror, the file of the old tree whose bytes it has yet to reuse;
 *     otherwise null
 */
public record CopyRow(
    long mirror, FileId source, long truncations, long settledChunk, @Nullable FileId former) {}
