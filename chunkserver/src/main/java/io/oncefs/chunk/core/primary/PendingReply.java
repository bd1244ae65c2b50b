package io.oncefs.chunk.core.primary;

import io.oncefs.protocol.ChunkReply;
import java.util.function.Consumer;

/** An answer that may be given once the batch it rests on is committed. */
record PendingReply(Consumer<ChunkReply> to, ChunkReply reply) {}
