package io.oncefs.chunk.core.primary;

import io.oncefs.protocol.ChunkReply;
import java.util.function.Consumer;

/** A reply that may be sent once its batch is committed. */
record PendingReply(Consumer<ChunkReply> to, ChunkReply reply) {}
