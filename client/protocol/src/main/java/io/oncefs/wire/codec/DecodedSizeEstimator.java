package io.oncefs.wire.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates from its bytes how much memory a message takes once it is decoded. Two bytes can encode
 * a nested message that becomes an object, so without a bound one message could fill the heap.
 *
 * <p>Small messages are not inspected, and payload is skipped.
 */
public final class DecodedSizeEstimator {
  /** More than the largest writer table takes, which is the largest message there is. */
  private static final long BYTES_MAX = 64L << 20;

  private static final int MESSAGE_BYTES_SMALL = 64 << 10;

  /** Of an empty message, with its place in a list. */
  private static final int OBJECT_BYTES = 64;

  /** Of a character: there are copies while it is decoded. */
  private static final int TEXT_BYTES = 3;

  /** Ours are less deep. */
  private static final int DEPTH_MAX = 16;

  private static final DecodedSizeEstimator TEXT = new DecodedSizeEstimator(0, TEXT_BYTES);

  /** Bytes stay where they are. */
  private static final DecodedSizeEstimator WINDOW = new DecodedSizeEstimator(OBJECT_BYTES, 0);

  /** Of a number in a list, which can be one byte: the list is copied as it grows. */
  private static final int NUMBER_BYTES = 20;

  private static final DecodedSizeEstimator NUMBER = new DecodedSizeEstimator(NUMBER_BYTES, 0);
  private static final DecodedSizeEstimator PACKED = new DecodedSizeEstimator(0, NUMBER_BYTES);
  private static final int VARINT = 0;
  private static final int LENGTH_DELIMITED = 2;
  private static final int TYPE_BITS = 3;

  private final int bytes;
  private final int bytesPerByte;

  /** Of its fields, by the tag they begin with; null for those that take no more than they are. */
  private DecodedSizeEstimator[] fields = {};

  private DecodedSizeEstimator(int bytes, int bytesPerByte) {
    this.bytes = bytes;
    this.bytesPerByte = bytesPerByte;
  }

  public static DecodedSizeEstimator of(Descriptor type) {
    return of(type, new HashMap<>());
  }

  private static DecodedSizeEstimator of(
      Descriptor type, Map<Descriptor, DecodedSizeEstimator> known) {
    DecodedSizeEstimator footprint = known.get(type);
    if (footprint == null) {
      footprint = new DecodedSizeEstimator(OBJECT_BYTES, 0);
      known.put(type, footprint);
      for (FieldDescriptor field : type.getFields()) {
        switch (field.getJavaType()) {
          case MESSAGE -> footprint.put(field, LENGTH_DELIMITED, of(field.getMessageType(), known));
          case STRING -> footprint.put(field, LENGTH_DELIMITED, TEXT);
          case BYTE_STRING -> footprint.put(field, LENGTH_DELIMITED, WINDOW);
          default -> {
            if (field.isPackable()) {
              footprint.put(field, LENGTH_DELIMITED, PACKED);
              footprint.put(field, VARINT, NUMBER);
            }
          }
        }
      }
    }
    return footprint;
  }

  private void put(FieldDescriptor field, int wireType, DecodedSizeEstimator footprint) {
    int tag = field.getNumber() << TYPE_BITS | wireType;
    if (tag >= fields.length) {
      fields = Arrays.copyOf(fields, tag + 1);
    }
    fields[tag] = footprint;
  }

  /** Throws if the message is not to be read. */
  public void check(byte[] message) throws MalformedMessage {
    if (message.length <= MESSAGE_BYTES_SMALL) {
      return;
    }
    try {
      long taken = in(CodedInputStream.newInstance(message), 0);
      if (taken > BYTES_MAX) {
        throw new InvalidProtocolBufferException("it would take " + taken + " bytes of memory");
      }
    } catch (IOException invalid) {
      throw MalformedMessage.unreadable(new InvalidProtocolBufferException(invalid));
    }
  }

  /** Of the fields up to the end of the message. */
  private long in(CodedInputStream message, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new InvalidProtocolBufferException(
          "more than " + DEPTH_MAX + " messages in each other");
    }
    long sum = 0;
    for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
      DecodedSizeEstimator field = tag > 0 && tag < fields.length ? fields[tag] : null;
      if (field == null || WireFormat.getTagWireType(tag) == VARINT) {
        sum += field == null ? 0 : field.bytes;
        message.skipField(tag);
        continue;
      }
      int length = message.readRawVarint32();
      sum += field.bytes + (long) field.bytesPerByte * length;
      if (field.fields.length == 0) {
        message.skipRawBytes(length);
      } else {
        int limit = message.pushLimit(length);
        sum += field.in(message, depth + 1);
        message.popLimit(limit);
      }
    }
    return sum;
  }
}
