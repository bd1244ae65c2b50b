package io.oncefs.wire;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.oncefs.wire.proto.ChunkAnswer;

/** A call that nobody cancels; what becomes of answers is up to each test. */
public abstract class FakeServerCall extends ServerCall<byte[], ChunkAnswer> {
  @Override
  public void request(int numMessages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<byte[], ChunkAnswer> getMethodDescriptor() {
    return GrpcMethods.ANSWER_FOR_CHUNKSERVER;
  }
}
