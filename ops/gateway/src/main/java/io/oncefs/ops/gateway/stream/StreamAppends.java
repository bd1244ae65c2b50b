package io.oncefs.ops.gateway.stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.client.FileFinished;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.SharedWriter;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Appends to streams, and closes them. */
public final class StreamAppends {
  /**
   * The headers of an append.
   *
   * @param seq the value of Stream-Seq
   */
  public record Request(
      @Nullable ContentType type,
      @Nullable Producer producer,
      @Nullable String seq,
      boolean close) {}

  /**
   * The result of an append.
   *
   * @param appended whether this request added bytes
   * @param latest the producer's latest stored request; null if it has none to report
   */
  public record Result(
      StreamFile stream,
      StreamOffset end,
      boolean appended,
      boolean closed,
      @Nullable Producer latest) {}

  private record Key(Caller caller, long file, String writer) {}

  private final Streams streams;
  private final Host host;
  private final AnonymousWriters anonymous =
      new AnonymousWriters(Runtime.getRuntime().maxMemory() / 8);
  private final Cache<Key, ProducerWriter> producers = newCache();
  private final Cache<Key, SeqRegister> registers = newCache();

  public StreamAppends(Streams streams, Host host) {
    this.streams = streams;
    this.host = host;
  }

  private static <V> Cache<Key, V> newCache() {
    return Caffeine.newBuilder()
        .expireAfterAccess(Duration.ofMinutes(2))
        .maximumSize(16_384)
        .executor(Runnable::run)
        .build();
  }

  /** Appends a body, closes the stream, or does both. */
  public Result append(Caller caller, String path, Request request, byte[] body)
      throws IOException {
    StreamFile stream = streams.useForAppend(caller, path);
    if (body.length == 0 && !request.close()) {
      throw StreamError.badRequest("an append needs a body, or Stream-Closed: true");
    } else if (stream.info().finished()) {
      return answerClosed(stream, request, body);
    }
    try {
      return store(stream, request, body.length == 0 ? body : encode(stream, request.type(), body));
    } catch (FileFinished meanwhile) {
      return answerClosed(stream, request, body);
    }
  }

  private static byte[] encode(StreamFile stream, @Nullable ContentType type, byte[] body)
      throws StreamError {
    ContentType expected = stream.config().type();
    if (type == null || !type.matches(expected)) {
      throw new StreamError(
          type == null ? 400 : 409, "this stream needs Content-Type: " + expected.text());
    }
    byte[] bytes = expected.isJson() ? JsonLines.fromBody(body) : body;
    if (bytes.length == 0) {
      throw StreamError.badRequest("an empty array has no message to append");
    }
    int bytesMax = stream.appendBytesMax();
    if (bytes.length > bytesMax) {
      throw new StreamError(413, "an append to this stream has at most " + bytesMax + " bytes");
    }
    return bytes;
  }

  private Result store(StreamFile stream, Request request, byte[] bytes) throws IOException {
    OffsetSpace offsets = streams.appendOffsets(stream);
    Producer producer = request.producer();
    String seq = request.seq();
    Producer latest = null;
    long end;
    if (producer != null) {
      ProducerWriter writer = writerOf(stream, producer);
      writer.continueFromPlaintext(stream, producer);
      ProducerWriter.Accepted accepted =
          writer.append(
              producer,
              bytes,
              seq == null
                  ? null
                  : previous -> registerOf(stream).reserve(stream, seq, producer, previous));
      latest = accepted.latest();
      end = accepted.end();
      if (end < 0) {
        Repetitions.requireSame(stream, producer, bytes);
      }
    } else if (seq != null) {
      end = registerOf(stream).append(stream, seq, bytes);
    } else if (request.close()) {
      return new Result(stream, appendAndFinish(stream, bytes), bytes.length > 0, true, null);
    } else {
      end = anonymous.append(stream, bytes);
    }
    // A repeat of the latest request closes the stream too, in case the first attempt did not.
    boolean close = request.close() && Objects.equals(latest, producer);
    StreamOffset next =
        close
            ? (bytes.length == 0 ? finish(stream, bytes) : finishAfterAppend(stream))
            : end < 0 ? stream.end() : offsetAfter(stream, offsets, end);
    return new Result(stream, next, end >= 0 && bytes.length > 0, close, latest);
  }

  /** After a restore of the masters, the append itself may have begun a revision. */
  private static StreamOffset offsetAfter(StreamFile stream, OffsetSpace before, long end)
      throws IOException {
    return (before.revisions().pending() ? stream.from("now").offsets() : before).at(end);
  }

  private StreamOffset appendAndFinish(StreamFile stream, byte[] last) throws IOException {
    try {
      return finish(stream, last);
    } catch (PermissionDenied denied) {
      if (last.length == 0) {
        throw denied;
      }
      // The atomic way needs a temporary file, and so the right to write the directory.
      var _ = anonymous.append(stream, last);
      return finishAfterAppend(stream);
    }
  }

  /** The body is stored, so the answer must not say that a mirror has refused it. */
  private static StreamOffset finishAfterAppend(StreamFile stream) throws IOException {
    try {
      return finish(stream, new byte[0]);
    } catch (ReadOnly refused) {
      if (!refused.isRefusedByMirror()) {
        throw refused;
      }
      throw StreamError.unavailable(
          "the body is stored, but the stream is in a mirror; close it at the other site");
    }
  }

  private static StreamOffset finish(StreamFile stream, byte[] last) throws IOException {
    // Files are finished by path, and an append may have taken long.
    if (stream.fs().channel(stream.path()).info().id() != stream.info().id()) {
      throw new NotFound("the stream " + stream.path() + " was replaced");
    }
    var _ =
        last.length == 0
            ? stream.fs().finish(stream.path())
            : stream.fs().finish(stream.path(), last);
    return stream.end();
  }

  private Result answerClosed(StreamFile stream, Request request, byte[] body) throws IOException {
    Producer producer = request.producer();
    Producer latest =
        producer == null || stream.info().inSnapshot()
            ? null
            : writerOf(stream, producer).findStored(producer);
    StreamOffset end = stream.end();
    if (latest == null && body.length > 0) {
      throw StreamError.conflict("the stream is closed")
          .with("Stream-Closed", true)
          .with("Stream-Next-Offset", end);
    }
    // The protocol demands that a repeated close succeeds, whatever its body.
    if (producer != null && body.length > 0 && !(request.close() && producer.equals(latest))) {
      Repetitions.requireSame(stream, producer, encode(stream, request.type(), body));
    }
    return new Result(stream, end, false, true, latest);
  }

  AnonymousWriters anonymous() {
    return anonymous;
  }

  ProducerWriter writerOf(StreamFile stream, Producer producer) throws OnceFsException {

    Key key = keyOf(stream, Producer.writerOf(producer.id()));
    SharedWriter writer = stream.fs().sharedWriter(key.file(), key.writer());
    return producers.get(key, absent -> new ProducerWriter(writer, host.clock()));
  }

  private SeqRegister registerOf(StreamFile stream) throws OnceFsException {
    Key key = keyOf(stream, SeqRegister.WRITER);
    SharedWriter writer = stream.fs().sharedWriter(key.file(), key.writer());
    return registers.get(key, absent -> new SeqRegister(writer, host));
  }

  private static Key keyOf(StreamFile stream, String writer) {
    return new Key(stream.caller(), stream.info().id(), stream.writerName(writer));
  }

  /** Closes the appenders that have not been used for a while. */
  public void closeIdle() {
    anonymous.closeIdle();
    producers.cleanUp();
    registers.cleanUp();
  }
}
