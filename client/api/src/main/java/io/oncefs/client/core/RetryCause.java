package io.oncefs.client.core;

import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.rpc.CallFailure;

/** Classifies what a reply without an outcome says about the chunk's primary. */
public enum RetryCause {
  /** The primary is overloaded, or the request or its reply was garbled. */
  BUSY,
  /** The connection could not be made, or broke. */
  BROKEN,
  /** The primary did not answer in time. */
  SILENT,
  /** The server says that the chunk is not the tail, or that it cannot serve it. */
  MOVED,
  /** The server has restarted or was replaced, so it never resumes the chunk. */
  RESTARTED,
  /** The refusal holds only if it comes from the primary of the current tail. */
  NEGATIVE,
  /** The refusal holds whichever server sends it. */
  FINAL;

  public static RetryCause of(Refused.Code code) {
    return switch (code) {
      case WRITER_FENCED, WRITER_EXPIRED, OUT_OF_SEQUENCE, TOO_MANY_WRITERS, PERMISSION_DENIED ->
          NEGATIVE;
      case SEQUENCE_REUSED, TOO_LARGE, INVALID -> FINAL;
      case NOT_TAIL, NOT_HERE, FENCED, UNAVAILABLE, DISK_FULL, CORRUPT -> MOVED;
      case WRONG_STORE, NOT_REGISTERED -> RESTARTED;
      case OVERLOADED, UNEXPECTED_LSN, DIVERGED, DAMAGED, IN_HAND, TOKEN_REJECTED -> BUSY;
    };
  }

  public static RetryCause of(CallFailure failure) {
    return switch (failure) {
      case UNREACHABLE, BROKEN, STRANGER, UNAUTHENTICATED -> BROKEN;
      case TIMEOUT -> SILENT;
      case MALFORMED -> BUSY;
    };
  }
}
