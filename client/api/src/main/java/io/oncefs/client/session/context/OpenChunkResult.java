package io.oncefs.client.session.context;

import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link OpenChunkCall}.
 *
 * @param reply the primary's; null if there is none and the chunk has been sealed instead
 * @param chunk as it is now
 */
public record OpenChunkResult<R extends ChunkReply>(@Nullable R reply, ChunkInfo chunk) {}
