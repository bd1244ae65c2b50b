package io.oncefs.client.session.context;

import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link OpenChunkCall}.
 *
 * @param reply the primary's reply, or null if the chunk was sealed instead
 * @param chunk the chunk's current state
 */
public record OpenChunkResult<R extends ChunkReply>(@Nullable R reply, ChunkInfo chunk) {}
