package io.oncefs.wire.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.oncefs.protocol.CallContext;
import io.oncefs.wire.proto.AppendRecordProto;
import io.oncefs.wire.proto.AppendRequest;
import io.oncefs.wire.proto.ChunkCall;
import io.oncefs.wire.proto.ExpungeRequest;
import io.oncefs.wire.proto.MasterCall;
import io.oncefs.wire.proto.StatRequest;
import io.oncefs.wire.server.ChunkServerCodec;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks messages that would take many times their size once they are decoded. */
class DecodedSizeEstimatorTest {
  private static final int MANY = 3 << 20;

  private final ChunkServerCodec chunks =
      new ChunkServerCodec(
          (caller, target, request, answer) -> assertTrue(false, "no request is expected"),
          CallContext.UNAUTHENTICATED);

  private static ChunkCall with(int number, Field field) {
    return ChunkCall.newBuilder()
        .setId(1)
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(number, field).build())
        .build();
  }

  /** Returns {@link #MANY} bytes of fields that are empty messages. */
  private static ByteString emptyFields(int number) {
    byte[] bytes = new byte[MANY];
    for (int at = 0; at < bytes.length; at += 2) {
      bytes[at] = (byte) (number << 3 | 2);
    }
    return ByteString.copyFrom(bytes);
  }

  private void assertRejected(byte[] message) {
    MalformedMessage refused = assertThrows(MalformedMessage.class, () -> chunks.parse(message));
    assertTrue(String.valueOf(refused.getMessage()).contains("bytes of memory"), refused::toString);
  }

  @Test
  void rejectsAMessageOfEmptyCalls() {
    assertRejected(emptyFields(ChunkCall.OTHERS_FIELD_NUMBER).toByteArray());
  }

  @Test
  void rejectsAnAppendOfEmptyRecords() {
    Field append =
        Field.newBuilder()
            .addLengthDelimited(emptyFields(AppendRequest.RECORDS_FIELD_NUMBER))
            .build();
    assertRejected(with(ChunkCall.APPEND_FIELD_NUMBER, append).toByteArray());
  }

  @Test
  void rejectsARunOfEmptyRecords() {
    ByteString run = emptyFields(AppendRecordProto.NEXT_CONTENTS_FIELD_NUMBER);
    ByteString append = field(AppendRequest.RECORDS_FIELD_NUMBER, run);
    assertRejected(field(ChunkCall.APPEND_FIELD_NUMBER, append).toByteArray());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rejectsMillionsOfSmallNumbers(boolean packed) {
    int number = ExpungeRequest.DELETIONS_FIELD_NUMBER;
    // Each byte is valid both as the field's tag and as its value.
    byte[] numbers = new byte[8 * MANY];
    Arrays.fill(numbers, (byte) (number << 3));
    ByteString all = ByteString.copyFrom(numbers);
    ByteString expunge = packed ? field(number, all) : all;
    byte[] call = field(MasterCall.EXPUNGE_FIELD_NUMBER, expunge).toByteArray();
    assertThrows(
        MalformedMessage.class,
        () -> DecodedSizeEstimator.of(MasterCall.getDescriptor()).check(call));
  }

  private static ByteString field(int number, ByteString bytes) {
    Field field = Field.newBuilder().addLengthDelimited(bytes).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }

  @Test
  void aTextOfManyMegabytesIsNotDecoded() {
    MasterCall call =
        MasterCall.newBuilder()
            .setStat(StatRequest.newBuilder().setPath("/".repeat(8 * MANY)))
            .build();
    assertThrows(
        MalformedMessage.class,
        () -> DecodedSizeEstimator.of(MasterCall.getDescriptor()).check(call.toByteArray()));
  }

  @Test
  void rejectsDeeplyNestedCalls() throws IOException {
    byte[] message = new byte[MANY];
    int at = message.length;
    while (at > 2 * Integer.BYTES) {
      int length = message.length - at;
      at -= 1 + CodedOutputStream.computeUInt32SizeNoTag(length);
      CodedOutputStream head = CodedOutputStream.newInstance(message, at, message.length - at);
      head.writeTag(ChunkCall.OTHERS_FIELD_NUMBER, 2);
      head.writeUInt32NoTag(length);
    }
    byte[] whole = ByteString.copyFrom(message, at, message.length - at).toByteArray();
    assertThrows(MalformedMessage.class, () -> chunks.parse(whole));
  }

  @Test
  void dropsUnknownFields() throws MalformedMessage {
    Field numbers = Field.newBuilder().addVarint(1 << 20).addVarint(1 << 20).build();
    ChunkCall read = chunks.parse(with(1_000, numbers).toByteArray());
    assertEquals(ChunkCall.newBuilder().setId(1).build(), read);
  }
}
