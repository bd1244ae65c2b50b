package io.oncefs.wire.codec;

import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.wire.proto.MasterAnswer;

/** Builds the master replies that the transport sends by itself. */
public final class MasterErrorReplies {
  private MasterErrorReplies() {}

  public static Failed tooLarge(int bytes) {
    return new Failed(
        Failed.Code.LIMIT,
        "a request of " + bytes + " bytes; the limit is " + Limits.MASTER_REQUEST_BYTES_MAX);
  }

  public static Failed malformed(MalformedMessage malformed) {
    return new Failed(Failed.Code.INVALID, String.valueOf(malformed.getMessage()));
  }

  /** Reports that the handler threw an exception, so the request's effect is unknown. */
  public static Failed failed() {
    return new Failed(
        Failed.Code.OUTCOME_UNKNOWN, "the master failed on this request; its log says why");
  }

  /** Encodes a reply. One that is too large for a message is replaced with a failure. */
  public static MasterAnswer write(long id, MasterReply reply) {
    MasterAnswer answer = MasterReplyCodec.write(id, reply);
    int bytes = answer.getSerializedSize();
    return bytes <= Limits.MESSAGE_BYTES_MAX
        ? answer
        : MasterReplyCodec.write(
            id, new Failed(Failed.Code.LIMIT, "the answer has " + bytes + " bytes; ask for less"));
  }
}
