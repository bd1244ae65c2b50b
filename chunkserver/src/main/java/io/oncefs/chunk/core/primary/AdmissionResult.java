package io.oncefs.chunk.core.primary;

import io.oncefs.protocol.ChunkReply;

/**
 * The result of admitting a request.
 *
 * @param rests the LSN that must be committed before the reply may be told; {@link #NOTHING} if it
 *     shows no state
 * @param chunkFull whether the chunk has no room for what the reply refuses
 */
record AdmissionResult(ChunkReply reply, long rests, boolean chunkFull) {
  static final long NOTHING = -1;

  static AdmissionResult now(ChunkReply reply) {
    return new AdmissionResult(reply, NOTHING, false);
  }

  static AdmissionResult after(long lsn, ChunkReply reply) {
    return new AdmissionResult(reply, lsn, false);
  }
}
