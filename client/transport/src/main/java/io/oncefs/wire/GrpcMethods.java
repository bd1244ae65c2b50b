package io.oncefs.wire;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.oncefs.wire.proto.ChunkAnswer;
import io.oncefs.wire.proto.ChunkCall;
import io.oncefs.wire.proto.MasterAnswer;
import io.oncefs.wire.proto.MasterCall;

/**
 * Describes the schema's two gRPC methods for each end. Messages are sent as Protobuf and received
 * as bytes; see {@link RawMarshaller}.
 */
public final class GrpcMethods {
  private static final RawMarshaller RAW = new RawMarshaller();

  private static final String CHUNK_METHOD =
      name(ChunkCall.getDescriptor().getFile(), "ChunkService", "Exchange");

  private static final String MASTER_METHOD =
      name(MasterCall.getDescriptor().getFile(), "MasterService", "Exchange");

  /** The client's view of a stream to one store on one lane. */
  public static final MethodDescriptor<ChunkCall, byte[]> CHUNK_CLIENT =
      method(
          CHUNK_METHOD,
          MethodType.BIDI_STREAMING,
          ProtoUtils.marshaller(ChunkCall.getDefaultInstance()),
          RAW);

  /** The server's view of {@link #CHUNK_CLIENT}. */
  public static final MethodDescriptor<byte[], ChunkAnswer> CHUNK_SERVER =
      method(
          CHUNK_METHOD,
          MethodType.BIDI_STREAMING,
          RAW,
          new ResponseMarshaller<>(ChunkAnswer.getDefaultInstance()));

  /** The client's view of a stream to one master. */
  public static final MethodDescriptor<MasterCall, byte[]> MASTER_CLIENT =
      method(
          MASTER_METHOD,
          MethodType.BIDI_STREAMING,
          ProtoUtils.marshaller(MasterCall.getDefaultInstance()),
          RAW);

  /** The server's view of {@link #MASTER_CLIENT}. */
  public static final MethodDescriptor<byte[], MasterAnswer> MASTER_SERVER =
      method(
          MASTER_METHOD,
          MethodType.BIDI_STREAMING,
          RAW,
          new ResponseMarshaller<>(MasterAnswer.getDefaultInstance()));

  private GrpcMethods() {}

  /** Takes the name from the schema, so that the code cannot name another method. */
  private static String name(FileDescriptor schema, String service, String method) {
    return MethodDescriptor.generateFullMethodName(
        schema.findServiceByName(service).getFullName(),
        schema.findServiceByName(service).findMethodByName(method).getName());
  }

  private static <Q, A> MethodDescriptor<Q, A> method(
      String name, MethodType type, Marshaller<Q> requests, Marshaller<A> answers) {
    return MethodDescriptor.newBuilder(requests, answers)
        .setFullMethodName(name)
        .setType(type)
        .build();
  }

  /** The response header in which a master names its cluster. */
  public static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("oncefs-cluster", Metadata.ASCII_STRING_MARSHALLER);
}
