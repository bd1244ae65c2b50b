package io.oncefs.wire;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.oncefs.wire.proto.ChunkAnswer;

/** A server call that is never cancelled. Each test decides what happens to the replies. */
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
    return GrpcMethods.CHUNK_SERVER;
  }
}
