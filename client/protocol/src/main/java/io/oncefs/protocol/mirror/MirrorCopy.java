package io.oncefs.protocol.mirror;

import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileStatus;

/**
 * The copy of a file in a mirror.
 *
 * @param file the copy's status, without a path
 * @param truncations how many of the source's truncations it has followed
 * @param settledChunk the id of the source's last chunk when the copy was last settled; 0 if none
 * @param removed whether it has left the mirror's tree
 */
public record MirrorCopy(
    FileId source, FileStatus file, long truncations, long settledChunk, boolean removed) {}
