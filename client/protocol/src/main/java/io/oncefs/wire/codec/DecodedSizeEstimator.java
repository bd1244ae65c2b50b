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
  /** Exceeds the decoded size of the largest writer table, which is the largest message. */
  private static final long BYTES_MAX = 64L << 20;

  private static final int MESSAGE_BYTES_SMALL = 64 << 10;

  /** The size of an empty message object, with its list entry. */
  private static final int OBJECT_BYTES = 64;

  /** The cost of one byte of text, which is copied while it is decoded. */
  private static final int TEXT_BYTES = 3;

  /** No valid message is nested this deeply. */
  private static final int DEPTH_MAX = 16;

  private static final DecodedSizeEstimator TEXT = new DecodedSizeEstimator(0, TEXT_BYTES);

  /** A bytes field shares the message's array, and costs only its object. */
  private static final DecodedSizeEstimator BYTES_FIELD = new DecodedSizeEstimator(OBJECT_BYTES, 0);

  /**
   * The cost of a number in a list. It may be encoded in one byte, and the list is copied as it
   * grows.
   */
  private static final int NUMBER_BYTES = 20;

  private static final DecodedSizeEstimator NUMBER = new DecodedSizeEstimator(NUMBER_BYTES, 0);
  private static final DecodedSizeEstimator PACKED = new DecodedSizeEstimator(0, NUMBER_BYTES);
  private static final int VARINT = 0;
  private static final int LENGTH_DELIMITED = 2;
  private static final int TYPE_BITS = 3;

  private final int bytes;
  private final int bytesPerByte;

  /** The estimators of the fields, by tag. An entry is null if the field needs no extra memory. */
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
    DecodedSizeEstimator estimator = known.get(type);
    if (estimator == null) {
      estimator = new DecodedSizeEstimator(OBJECT_BYTES, 0);
      known.put(type, estimator);
      for (FieldDescriptor field : type.getFields()) {
        switch (field.getJavaType()) {
          case MESSAGE -> estimator.put(field, LENGTH_DELIMITED, of(field.getMessageType(), known));
          case STRING -> estimator.put(field, LENGTH_DELIMITED, TEXT);
          case BYTE_STRING -> estimator.put(field, LENGTH_DELIMITED, BYTES_FIELD);
          default -> {
            if (field.isPackable()) {
              estimator.put(field, LENGTH_DELIMITED, PACKED);
              estimator.put(field, VARINT, NUMBER);
            }
          }
        }
      }
    }
    return estimator;
  }

  private void put(FieldDescriptor field, int wireType, DecodedSizeEstimator estimator) {
    int tag = field.getNumber() << TYPE_BITS | wireType;
    if (tag >= fields.length) {
      fields = Arrays.copyOf(fields, tag + 1);
    }
    fields[tag] = estimator;
  }

  /** Throws if the decoded message would be too large. */
  public void check(byte[] message) throws MalformedMessage {
    if (message.length <= MESSAGE_BYTES_SMALL) {
      return;
    }
    try {
      long decodedBytes = estimate(CodedInputStream.newInstance(message), 0);
      if (decodedBytes > BYTES_MAX) {
        throw new InvalidProtocolBufferException(
            "it would take " + decodedBytes + " bytes of memory");
      }
    } catch (IOException invalid) {
      throw MalformedMessage.unreadable(new InvalidProtocolBufferException(invalid));
    }
  }

  /** Returns the estimate for the fields up to the end of the message. */
  private long estimate(CodedInputStream message, int depth) throws IOException {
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
        sum += field.estimate(message, depth + 1);
        message.popLimit(limit);
      }
    }
    return sum;
  }
}
