package io.oncefs.wire.server;

import io.grpc.Metadata;
import io.oncefs.common.ClusterId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.MasterService;
import io.oncefs.wire.GrpcMethods;
import io.oncefs.wire.RawMarshaller;
import io.oncefs.wire.codec.DecodedSizeEstimator;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.codec.MasterErrorReplies;
import io.oncefs.wire.codec.MasterRequestCodec;
import io.oncefs.wire.codec.OutdatedClients;
import io.oncefs.wire.proto.MasterAnswer;
import io.oncefs.wire.proto.MasterCall;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes calls to a master and encodes its replies.
 *
 * @param callerLevel the newest feature level that the caller supports
 */
record MasterServerCodec(
    MasterService service, CallContext caller, int callerLevel, @Nullable ClusterId cluster)
    implements ServerCodec<MasterCall, MasterAnswer, MasterReply> {
  private static final DecodedSizeEstimator SIZE_ESTIMATOR =
      DecodedSizeEstimator.of(MasterCall.getDescriptor());

  @Override
  public MasterCall parse(byte[] bytes) throws MalformedMessage {
    SIZE_ESTIMATOR.check(bytes);
    return RawMarshaller.read(MasterCall.parser(), bytes);
  }

  @Override
  public List<MasterCall> others(MasterCall call) {
    return call.getOthersList();
  }

  @Override
  public long idOf(MasterCall call) {
    return call.getId();
  }

  @Override
  public long expectedReplyBytes(MasterCall call) {
    return 0;
  }

  @Override
  public Runnable handlerFor(MasterCall call, Consumer<MasterReply> answer)
      throws MalformedMessage {
    MasterReply outdated = OutdatedClients.refusal(callerLevel, call);
    if (outdated != null) {
      return () -> answer.accept(outdated);
    }
    MasterRequest request = MasterRequestCodec.read(call);
    CallContext sender = MasterRequestCodec.callerOf(call, caller);
    return () -> service.handle(sender, request, answer);
  }

  @Override
  public MasterReply malformed(MalformedMessage malformed) {
    return MasterErrorReplies.malformed(malformed);
  }

  @Override
  public MasterReply failed() {
    return MasterErrorReplies.failed();
  }

  /** Answers that this master does not lead, so that the caller tries another at once. */
  @Override
  public @Nullable MasterReply shutdownReply() {
    return new MasterReply.NotLeader(null);
  }

  @Override
  public MasterAnswer write(long id, MasterReply reply) {
    return MasterErrorReplies.write(id, reply);
  }

  @Override
  public MasterAnswer combine(MasterAnswer first, List<MasterAnswer> others) {
    return first.toBuilder().addAllOthers(others).build();
  }

  @Override
  public MasterAnswer abortMessage() {
    return MasterAnswer.getDefaultInstance();
  }

  @Override
  public Metadata headers() {
    Metadata headers = ServerCodec.super.headers();
    if (cluster != null) {
      headers.put(GrpcMethods.CLUSTER, cluster.toString());
    }
    return headers;
  }
}
