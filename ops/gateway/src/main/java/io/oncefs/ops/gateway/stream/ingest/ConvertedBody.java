package io.oncefs.ops.gateway.stream.ingest;

import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.ops.gateway.stream.LineBatch;
import io.oncefs.ops.gateway.stream.StreamError;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Converts the body of a log agent's request to JSON lines, in one or two passes.
 *
 * <p>The constructor makes the first pass, so that a malformed body is refused before anything is
 * stored. If the lines fit into one <i>part</i>, which is what one append takes, it keeps them.
 * Otherwise it discards them, because they can be many times larger than the body. {@link
 * #forEachPart} then converts the body again, and hands over one part at a time.
 */
public final class ConvertedBody implements LineBatch {
  /**
   * OTLP's resources are repeated in every line, so a small body could otherwise fill the disks.
   */
  private static final long LINES_BYTES_MAX = 256 << 20;

  /**
   * No single line is this many times longer than its body. An escape has six bytes, and Base64
   * adds a third to a copy.
   */
  private static final int EXPANSION_MAX = 8;

  private static final int PART_BYTES_MIN = 1 << 20;

  private final EncodedBody encoded;
  private final byte[] body;
  private final Conversion conversion;
  private boolean otlp;
  private @Nullable OtlpFault firstFault;
  private RecordCounts counts;

  /** The size of all lines, as the first pass has found it. */
  private long linesBytes;

  /** All lines, or null if they make several parts. */
  private byte @Nullable [] onlyPart = new byte[0];

  /** Converts a body. It is refused if it has only records that cannot be stored. */
  public ConvertedBody(EncodedBody encoded, Conversion conversion) throws IOException {
    this.encoded = encoded;
    this.body = encoded.decode();
    this.conversion = conversion;
    if (conversion.format() != BodyFormat.OTLP_PROTOBUF) {
      BinaryFiles.refuse(body);
      if (conversion.otlpUrl()) {
        BinaryFiles.refuseProtobuf(body);
      }
    }
    this.counts = convert(partBytesMax(encoded), this::onFirstPass);
    if (firstFault != null && counts.all() == 0) {
      throw firstFault.refusal();
    }
  }

  /** Returns how much memory to reserve before a body is converted. */
  public static int memoryBytesMax(EncodedBody encoded) {
    return encoded.memoryBytes() + partBytesMax(encoded);
  }

  /** Returns how much of that memory is still needed. */
  public int memoryBytes() {
    return onlyPart == null ? memoryBytesMax(encoded) : encoded.memoryBytes() + onlyPart.length;
  }

  private static int partBytesMax(EncodedBody encoded) {
    return Math.min(Limits.RECORD_BYTES_MAX, PART_BYTES_MIN + EXPANSION_MAX * encoded.size());
  }

  public boolean isOtlp() {
    return otlp;
  }

  /** Returns why the first rejected record is not stored; null if there is none. */
  public @Nullable String rejection() {
    return firstFault == null ? null : firstFault.getMessage();
  }

  /** Returns the counts of the latest conversion. */
  public RecordCounts counts() {
    return counts;
  }

  @Override
  public int checksum() {
    return Slice.of(body).crc32c();
  }

  @Override
  public byte @Nullable [] asOnePart(int bytesMax) {
    return linesBytes <= bytesMax ? onlyPart : null;
  }

  @Override
  public void forEachPart(int bytesMax, Sink sink) throws IOException {
    counts = convert(Math.min(bytesMax, partBytesMax(encoded)), sink);
  }

  private void onFirstPass(byte[] part) throws StreamError {
    onlyPart = linesBytes == 0 ? part : null;
    linesBytes += part.length;
    if (linesBytes > LINES_BYTES_MAX) {
      throw new StreamError(
          413,
          "a body may become at most "
              + LINES_BYTES_MAX
              + " bytes of JSON lines; send smaller batches");
    }
  }

  private RecordCounts convert(int partBytesMax, Sink sink) throws IOException {
    // Compact JSON lines keep their length, so they fill this buffer exactly and are copied once.
    boolean ended = body.length > 0 && body[body.length - 1] == '\n';
    LineOutput out = new LineOutput(partBytesMax, body.length + (ended ? 0 : 1), sink);
    if (conversion.format() == BodyFormat.OTLP_PROTOBUF) {
      otlp = true;
      OtlpRecords.write(OtlpProtobuf.request(body), out);
    } else {
      otlp = new TextRecords(body, conversion, out).write();
    }
    firstFault = out.firstFault();
    return out.finish();
  }
}
