package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import io.oncefs.protocol.mirror.MirrorCopy;

/** Stores which file a file in a mirror is a copy of. {@link MirrorCopy} describes the fields. */
public record CopyRow(long mirror, FileId source, long truncations, long settledChunk) {}
