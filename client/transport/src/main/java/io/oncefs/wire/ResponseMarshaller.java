package io.oncefs.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;

/**
 * Serializes replies, and fails on the empty one. A server sends that to make gRPC drop a call and
 * its buffers at once; closing the call would wait until the client had read everything.
 */
final class ResponseMarshaller<A extends Message> implements MethodDescriptor.Marshaller<A> {
  private final A empty;
  private final MethodDescriptor.Marshaller<A> delegate;

  ResponseMarshaller(A empty) {
    this.empty = empty;
    this.delegate = ProtoUtils.marshaller(empty);
  }

  @Override
  public InputStream stream(A answer) {
    if (answer.equals(empty)) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("closed a stalled stream to free memory for other clients")
          .asRuntimeException();
    }
    return delegate.stream(answer);
  }

  @Override
  public A parse(InputStream answer) {
    return delegate.parse(answer);
  }
}
