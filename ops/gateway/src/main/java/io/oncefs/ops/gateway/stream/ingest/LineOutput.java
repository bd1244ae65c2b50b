package io.oncefs.ops.gateway.stream.ingest;

import io.oncefs.ops.gateway.stream.LineBatch;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects records as lines, and passes them on in parts that each fit into one append. A record
 * that is too long for that becomes several lines, each of which has a piece of its JSON text.
 */
final class LineOutput extends JsonOutput {
  /** More than the line of a piece needs beside its text. */
  private static final int PIECE_OVERHEAD_BYTES = 64;

  private final int partBytesMax;
  private final LineBatch.Sink sink;

  /**
   * Holds whole lines up to {@link #lineStart}, and then the current record up to {@link #length}.
   */
  private byte[] buffer;

  private int lineStart;

  /** Less than {@link #partBytesMax} while a record is open, which leaves room for its newline. */
  private int length;

  /**
   * The pieces of the current record that were passed on. If there are any, {@link #lineStart} is
   * 0.
   */
  private int pieces;

  private int records;
  private int invalid;
  private int split;
  private int rejected;
  private @Nullable OtlpFault firstFault;

  LineOutput(int partBytesMax, int expectedBytes, LineBatch.Sink sink) {
    this.partBytesMax = partBytesMax;
    this.sink = sink;
    this.buffer = new byte[Math.min(partBytesMax, expectedBytes)];
  }

  @Override
  void write(byte[] bytes, int from, int to) throws IOException {
    int at = from;
    while (at < to) {
      int count = Math.min(to - at, partBytesMax - 1 - length);
      if (count > 0) {
        if (length + count >= buffer.length) {
          buffer = Arrays.copyOf(buffer, Math.min(partBytesMax, 2 * (length + count)));
        }
        System.arraycopy(bytes, at, buffer, length, count);
        length += count;
        at += count;
      } else if (lineStart > 0) {
        passLines();
      } else {
        passPiece();
      }
    }
  }

  /** Ends a record, which must not be empty. */
  void endRecord() throws IOException {
    records++;
    if (pieces == 0) {
      buffer[length++] = '\n';
      lineStart = length;
      return;
    }
    while (length > 0) {
      passPiece();
    }
    pieces = 0;
    split++;
  }

  /** Returns how many records were written or rejected so far. */
  long seen() {
    return (long) records + rejected;
  }

  void countInvalid() {
    invalid++;
  }

  /** Counts a record that is left out. */
  void reject(OtlpFault fault) {
    rejected++;
    if (firstFault == null) {
      firstFault = fault;
    }
  }

  @Nullable OtlpFault firstFault() {
    return firstFault;
  }

  /** Passes the remaining lines on. The output cannot be used afterwards. */
  RecordCounts finish() throws IOException {
    if (length > 0) {
      sink.accept(length == buffer.length ? buffer : Arrays.copyOf(buffer, length));
    }
    return new RecordCounts(records, invalid, split, rejected);
  }

  private void passLines() throws IOException {
    sink.accept(Arrays.copyOf(buffer, lineStart));
    discard(lineStart);
    lineStart = 0;
  }

  private void passPiece() throws IOException {
    // JSON text has no control characters, so quoting at most doubles it.
    int textBytesMax = (partBytesMax - PIECE_OVERHEAD_BYTES) / 2;
    int end = length <= textBytesMax ? length : characterStart(buffer, textBytesMax);
    Buffer line = new Buffer("a piece", partBytesMax);
    line.write("{\"oncefs.piece\":" + pieces + ",\"last\":" + (end == length) + ",\"text\":");
    line.writeString(buffer, 0, end);
    line.write("}\n");
    sink.accept(line.toBytes());
    discard(end);
    pieces++;
  }

  private void discard(int count) {
    length -= count;
    System.arraycopy(buffer, count, buffer, 0, length);
  }
}
