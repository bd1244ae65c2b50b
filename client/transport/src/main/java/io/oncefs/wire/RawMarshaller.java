package io.oncefs.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.oncefs.wire.codec.MalformedMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Makes gRPC deliver received messages as bytes. A malformed message then becomes an ordinary error
 * instead of a logged stack trace. Payload is also copied only once, into an array that the
 * message's byte fields share.
 */
public final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
  @Override
  public InputStream stream(byte[] message) {
    return new ByteArrayInputStream(message);
  }

  @Override
  public byte[] parse(InputStream message) {
    try {
      return message instanceof KnownLength ? readFully(message) : message.readAllBytes();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /**
   * Reads into a single array. {@code readAllBytes} would collect pieces of 8 KiB and then join
   * them.
   */
  private static byte[] readFully(InputStream message) throws IOException {
    byte[] bytes = new byte[message.available()];
    int count = message.readNBytes(bytes, 0, bytes.length);
    return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
  }

  /**
   * Parses a message, which then shares the array. Unknown fields are dropped, because they would
   * take many times their size in memory.
   */
  public static <M extends Message> M read(Parser<M> parser, byte[] bytes) throws MalformedMessage {
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    input.enableAliasing(true);
    try {
      M message =
          DiscardUnknownFieldsParser.wrap(parser)
              .parseFrom(input, ExtensionRegistryLite.getEmptyRegistry());
      input.checkLastTagWas(0);
      return message;
    } catch (InvalidProtocolBufferException invalid) {
      throw MalformedMessage.unreadable(invalid);
    }
  }
}
