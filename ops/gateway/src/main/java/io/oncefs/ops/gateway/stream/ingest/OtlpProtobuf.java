package io.oncefs.ops.gateway.stream.ingest;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads OTLP's binary encoding. */
final class OtlpProtobuf implements OtlpValue {
  private static final int STEP_BYTES = 4 << 10;

  private final OtlpField field;
  private final byte[] body;
  private final int from;
  private final int to;

  private OtlpProtobuf(OtlpField field, byte[] body, int from, int to) {
    this.field = field;
    this.body = body;
    this.from = from;
    this.to = to;
  }

  static OtlpValue request(byte[] body) throws IOException {
    OtlpValue request = new OtlpProtobuf(OtlpField.RESOURCE_LOGS, body, 0, body.length);
    // Unknown fields are skipped, so any other message would be acknowledged and dropped.
    try {
      if (body.length > 0 && request.read(List.of(OtlpField.RESOURCE_LOGS)).values().isEmpty()) {
        throw OtlpField.RESOURCE_LOGS.malformed();
      }
    } catch (OtlpFault fault) {
      throw fault.refusal();
    }
    return request;
  }

  @Override
  public OtlpField field() {
    return field;
  }

  @Override
  public boolean forFields(List<OtlpField> fields, Visitor visitor) throws IOException {
    boolean hasOthers = false;
    CodedInputStream in = open();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        int wireType = WireFormat.getTagWireType(tag);
        int length =
            switch (wireType) {
              case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.readRawVarint32();
              case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
              case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
              case WireFormat.WIRETYPE_VARINT -> 0;
              default -> throw field.malformed();
            };
        int start = from + in.getTotalBytesRead();
        if (wireType == WireFormat.WIRETYPE_VARINT) {
          in.readRawVarint64();
        } else {
          in.skipRawBytes(length);
        }
        OtlpField found = find(fields, tag);
        hasOthers |= found == null;
        if (found != null) {
          visitor.visit(new OtlpProtobuf(found, body, start, from + in.getTotalBytesRead()));
        }
      }
    } catch (InvalidProtocolBufferException malformed) {
      throw field.malformed();
    }
    return hasOthers;
  }

  /** Refuses a field of another type. Only that tells spans and metrics from log records. */
  private static @Nullable OtlpField find(List<OtlpField> fields, int tag) throws OtlpFault {
    for (OtlpField each : fields) {
      if (each.number == WireFormat.getTagFieldNumber(tag)) {
        if (wireTypeOf(each) != WireFormat.getTagWireType(tag)) {
          throw each.malformed();
        }
        return each;
      }
    }
    return null;
  }

  private static int wireTypeOf(OtlpField field) {
    return switch (field.type) {
      case MESSAGE, STRING, BYTES, ID -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
      case BOOLEAN, INTEGER -> WireFormat.WIRETYPE_VARINT;
      case FIXED32 -> WireFormat.WIRETYPE_FIXED32;
      case FIXED64, DOUBLE -> WireFormat.WIRETYPE_FIXED64;
    };
  }

  @Override
  public boolean forElements(OtlpField repeated, Visitor visitor) throws IOException {
    return forFields(List.of(repeated), visitor);
  }

  @Override
  public long number() throws IOException {
    return switch (wireTypeOf(field)) {
      case WireFormat.WIRETYPE_FIXED32 -> Integer.toUnsignedLong(open().readFixed32());
      case WireFormat.WIRETYPE_FIXED64 -> open().readFixed64();
      default -> open().readInt64();
    };
  }

  @Override
  public boolean isEmpty() {
    return from == to;
  }

  @Override
  public void writeText(JsonOutput out) throws IOException {
    if (field.type == OtlpField.Type.STRING) {
      out.writeString(body, from, to);
    } else if (field.type == OtlpField.Type.ID) {
      out.write("\"");
      for (int at = from; at < to; at += STEP_BYTES) {
        out.write(HexFormat.of().formatHex(body, at, Math.min(to, at + STEP_BYTES)));
      }
      out.write("\"");
    } else {
      writeOriginal(out);
    }
  }

  @Override
  public void writeOriginal(JsonOutput out) throws IOException {
    out.writeBase64(body, from, to);
  }

  @Override
  public void writeUnknown(JsonOutput out) throws IOException {
    out.write("null");
  }

  private CodedInputStream open() {
    return CodedInputStream.newInstance(body, from, to - from);
  }
}
