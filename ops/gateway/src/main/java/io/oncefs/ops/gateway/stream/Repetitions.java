package io.oncefs.ops.gateway.stream;

import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.RecordTrimmed;
import java.io.IOException;
import java.util.Arrays;

/**
 * Checks that a request under a used number repeats the stored one. A producer that has restarted
 * and counts from 0 again would otherwise have its new records acknowledged and dropped.
 */
final class Repetitions {
  private static final int COMPARED_BYTES = 64 << 10;

  private Repetitions() {}

  /** Requires that the producer has stored this request with these bytes. */
  static void requireSame(StreamFile stream, Producer request, byte[] bytes) throws IOException {
    require(stream, request, Producer.writerOf(request.id()), request.sequence(), bytes);
  }

  /**
   * Requires that the producer has stored this request in parts, with this checksum of its body.
   */
  static void requireSameParts(StreamFile stream, Producer request, int checksum)
      throws IOException {
    require(
        stream,
        request,
        ProducerParts.bodyWriterOf(request),
        ProducerParts.bodySequence(request, checksum),
        new byte[0]);
  }

  private static void require(
      StreamFile stream, Producer request, String writer, long sequence, byte[] bytes)
      throws IOException {
    String problem = " was already used for another body";
    try {
      if (stream
              .fs()
              .sharedWriter(stream.info().id(), stream.writerName(writer))
              .hasRecorded(sequence, bytes)
          || wasRecordedInPlaintext(stream, writer, sequence, bytes)) {
        return;
      }
    } catch (RecordTrimmed | PermissionDenied unknown) {
      problem = " was already used, and its body can no longer be compared";
    }
    throw StreamError.conflict(
        Producer.SEQ
            + " "
            + request.seq()
            + problem
            + "; nothing was stored. After a restart, raise "
            + Producer.EPOCH
            + " and begin at 0");
  }

  /**
   * The move to TLS has given the writer another name. Only the file's owner may search the records
   * of the old one, so for others the bytes must still be the end of the file.
   */
  private static boolean wasRecordedInPlaintext(
      StreamFile stream, String writer, long sequence, byte[] bytes) throws IOException {
    long last = stream.plaintextSequence(writer);
    if (last < sequence) {
      return false;
    }
    try {
      return stream.fs().sharedWriter(stream.info().id(), writer).hasRecorded(sequence, bytes);
    } catch (PermissionDenied notTheOwner) {
      if (last == sequence && hasBytes(stream, stream.end().position() - bytes.length, bytes)) {
        return true;
      }
      throw notTheOwner;
    }
  }

  /** Returns whether a stream has these bytes at a position, and has not trimmed them. */
  static boolean hasBytes(StreamFile stream, long position, byte[] bytes) throws IOException {
    ReadChannel.Range range = stream.channel().range(0);
    if (position < range.firstOffset() || position + bytes.length > range.length()) {
      return false;
    }
    for (int at = 0; at < bytes.length; at += COMPARED_BYTES) {
      int count = Math.min(COMPARED_BYTES, bytes.length - at);
      if (!Arrays.equals(stream.read(position + at, count), 0, count, bytes, at, at + count)) {
        return false;
      }
    }
    return true;
  }
}
