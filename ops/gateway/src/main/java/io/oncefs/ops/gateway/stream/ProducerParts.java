package io.oncefs.ops.gateway.stream;

import io.oncefs.client.SharedWriter;
import java.io.IOException;
import java.util.Arrays;

/**
 * Appends a producer's request that needs several appends, so that a retry continues where an
 * earlier attempt has stopped. The producer's own sequence number has no bits to spare, so each
 * epoch has a second writer for this:
 *
 * <pre>
 * name     = "producer-parts:" epoch ":" id
 * sequence = Producer-Seq * 2^31 + the number of the request's lines that are stored
 * </pre>
 *
 * <p>Each part is a compare-and-set on that sequence, so attempts on several gateways store each
 * line once, and in order. The caller must check first that the request is the producer's next one,
 * and record it in the producer's own writer after the last part.
 *
 * <p>A retry with another body must not skip that body's lines. So before the first part, the
 * writer {@code producer-body:} records the body's checksum in the place of the number of lines.
 */
final class ProducerParts implements LineBatch.Sink {
  private static final int LINE_BITS = 31;
  private static final int ATTEMPTS_MAX = 100;

  private final SharedWriter writer;

  /** How far the request got before the move to TLS gave the writer another name. */
  private final long plaintextSequence;

  /** The writer's last sequence, as far as it is known. */
  private long last;

  /** The sequence after the parts that were accepted so far. All their lines are stored. */
  private long accepted;

  ProducerParts(StreamFile stream, Producer producer, int checksum) throws IOException {
    requireSameBody(stream, producer, checksum);
    String name = "producer-parts:" + producer.epoch() + ":" + producer.id();
    this.writer = stream.fs().sharedWriter(stream.info().id(), stream.writerName(name));
    this.last = writer.lastSequence();
    this.plaintextSequence = last == 0 ? stream.plaintextSequence(name) : 0;
    this.accepted = producer.seq() << LINE_BITS;
  }

  static String bodyWriterOf(Producer producer) {
    return "producer-body:" + producer.epoch() + ":" + producer.id();
  }

  static long bodySequence(Producer producer, int checksum) {
    return (producer.seq() << LINE_BITS) + Math.max(1, checksum >>> 1);
  }

  private static void requireSameBody(StreamFile stream, Producer producer, int checksum)
      throws IOException {
    String name = bodyWriterOf(producer);
    SharedWriter bodies = stream.fs().sharedWriter(stream.info().id(), stream.writerName(name));
    long start = producer.seq() << LINE_BITS;
    long own = bodySequence(producer, checksum);
    long recorded = bodies.lastSequence();
    for (int i = 0; recorded <= start; i++) {
      if (i == ATTEMPTS_MAX) {
        throw StreamError.unavailable("another process keeps appending as this producer");
      }
      recorded = bodies.appendAfter(recorded, own, new byte[0]).lastSequence();
    }
    if (recorded != own && recorded >>> LINE_BITS == producer.seq()) {
      throw StreamError.conflict(
          "another body with this Producer-Seq was begun, and may be stored in part; repeat that"
              + " body, or raise Producer-Epoch");
    }
  }

  @Override
  public void accept(byte[] part) throws IOException {
    long end = accepted;
    for (byte each : part) {
      end += each == '\n' ? 1 : 0;
    }
    for (int i = 0; stored() < end; i++) {
      if (i == ATTEMPTS_MAX) {
        throw StreamError.unavailable("another process keeps appending as this producer");
      }
      long now =
          writer.appendAfter(last, end, withoutLines(part, stored() - accepted)).lastSequence();
      if (now < last) {
        throw StreamError.unavailable("a restore of the masters has removed a part of the body");
      }
      last = now;
    }
    accepted = end;
  }

  private long stored() {
    return Math.max(last, plaintextSequence);
  }

  /** Drops leading lines, which an attempt that ended its parts elsewhere has stored. */
  private static byte[] withoutLines(byte[] part, long lines) {
    int start = 0;
    long left = lines;
    while (left > 0) {
      left -= part[start++] == '\n' ? 1 : 0;
    }
    return start == 0 ? part : Arrays.copyOfRange(part, start, part.length);
  }
}
