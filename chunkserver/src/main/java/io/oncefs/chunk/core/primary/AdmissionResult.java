package io.oncefs.chunk.core.primary;

import io.oncefs.protocol.ChunkReply;

/**
 * The result of admitting a request.
 *
 * @param dependsOnLsn the LSN that must be committed before the reply is sent, or {@link #NOTHING}
 *     if the reply reveals no state
 * @param chunkFull whether the request was refused because the chunk is full
 */
record AdmissionResult(ChunkReply reply, long dependsOnLsn, boolean chunkFull) {
  static final long NOTHING = -1;

  static AdmissionResult now(ChunkReply reply) {
    return new AdmissionResult(reply, NOTHING, false);
  }

  static AdmissionResult after(long lsn, ChunkReply reply) {
    return new AdmissionResult(reply, lsn, false);
  }
}
