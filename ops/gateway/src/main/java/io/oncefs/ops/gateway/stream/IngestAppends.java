package io.oncefs.ops.gateway.stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.client.FileFinished;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadChannel;
import io.oncefs.ops.gateway.store.Caller;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Appends the lines of log agents to a file, and creates it as a JSON stream if it is missing. */
public final class IngestAppends {
  private static final Pattern BINARY_NAME =
      Pattern.compile("(?i)\\.(gz|bz2|xz|zst|lz4|zip|parquet|orc|avro)$");

  private static final Pattern SEGMENTS = Pattern.compile("/\\.segments(?=/|$)");

  private static final int FILES_MAX = 100_000;

  /** An agent cannot choose a mode, and its logs may be private. So they get 640. */
  private static final int OTHERS = 0b111;

  private static final StreamCreation.Request JSON_STREAM =
      new StreamCreation.Request(
          new ContentType("application/json"), Expiry.NEVER, false, null, OTHERS);

  /**
   * A request whose lines are all stored.
   *
   * @param duplicate whether an earlier attempt had completed it
   * @param latest the producer's latest stored request; null without producer headers
   */
  public record Result(StreamFile stream, boolean duplicate, @Nullable Producer latest) {}

  /** An offset after a line feed, and the file's revision there. */
  private record LineEnd(long offset, long revision) {}

  private final Streams streams;
  private final StreamCreation creation;
  private final StreamAppends appends;

  /** The end of a line in each file, for the callers that may not read its last byte. */
  private final Cache<Long, LineEnd> lineEnds =
      Caffeine.newBuilder().maximumSize(FILES_MAX).executor(Runnable::run).build();

  public IngestAppends(Streams streams, StreamCreation creation, StreamAppends appends) {
    this.streams = streams;
    this.creation = creation;
    this.appends = appends;
  }

  /**
   * Appends a batch. Most agents drop it after a 4xx status, so a failure that can pass gets 503.
   *
   * @throws IsADirectory if the path is one
   */
  public Result append(Caller caller, String path, @Nullable Producer producer, LineBatch batch)
      throws IOException {
    if (BINARY_NAME.matcher(path).find()) {
      throw StreamError.conflict(
          "records are stored as plain JSON lines, but this name is that of a compressed or binary"
              + " file");
    }
    try {
      StreamFile stream = openOrCreate(caller, path);
      ContentType type = stream.config().type();
      if (!type.isJson() && !type.isJsonLines() && !type.matches(ContentType.BYTES)) {
        throw StreamError.conflict(
            "JSON lines cannot be added to a stream of the type " + type.text());
      }
      return producer == null
          ? appendAnonymously(stream, batch)
          : appendOnce(stream, producer, batch);
    } catch (FileFinished closed) {
      throw StreamError.conflict("the stream is closed").with("Stream-Closed", true);
    } catch (NotADirectory inTheWay) {
      throw StreamError.conflict(String.valueOf(inTheWay.getMessage()));
    } catch (OnceFsException failed) {
      // If the file was deleted meanwhile, the retry creates it again.
      if (failed instanceof QuotaExceeded
          || failed instanceof NotFound
          || failed.isRefusedByMirror()) {
        throw StreamError.unavailable(String.valueOf(failed.getMessage()));
      }
      throw failed;
    }
  }

  private StreamFile openOrCreate(Caller caller, String path) throws IOException {
    try {
      return streams.useForIngest(caller, path);
    } catch (NotFound missing) {
      refuseToHideSegments(caller, path);
      try {
        var _ = creation.create(caller, path, JSON_STREAM, new byte[0]);
      } catch (StreamError refused) {
        // Another program may have created the file meanwhile, with a type that will do.
        if (refused.status() != 409 || !caller.fs().exists(path)) {
          throw refused;
        }
      } catch (PermissionDenied denied) {
        // The caller may be unable to read that file.
        if (!caller.fs().exists(path)) {
          throw denied;
        }
      }
      return streams.useForIngest(caller, path);
    }
  }

  /** A real entry named {@code .segments} would hide all logs of its directory from queries. */
  private static void refuseToHideSegments(Caller caller, String path) throws IOException {
    for (Matcher name = SEGMENTS.matcher(path); name.find(); ) {
      if (!caller.fs().exists(path.substring(0, name.end()))) {
        throw StreamError.conflict(
            "the name .segments is for queries of the directory's logs; choose another path");
      }
    }
  }

  private Result appendAnonymously(StreamFile stream, LineBatch batch) throws IOException {
    byte[] whole = batch.asOnePart(stream.appendBytesMax());
    if (whole == null) {
      endLastLine(stream);
      batch.forEachPart(stream.appendBytesMax(), part -> appendLines(stream, part));
    } else if (whole.length > 0) {
      endLastLine(stream);
      appendLines(stream, whole);
    }
    return new Result(stream, false, null);
  }

  /** A batch of several parts is stored first, and an empty record then completes the request. */
  private Result appendOnce(StreamFile stream, Producer producer, LineBatch batch)
      throws IOException {
    byte[] whole = batch.asOnePart(stream.appendBytesMax());
    ProducerWriter writer = appends.writerOf(stream, producer);
    writer.continueFromPlaintext(stream, producer);
    ProducerWriter.Accepted accepted =
        writer.append(
            producer,
            whole == null ? new byte[0] : whole,
            previous -> {
              endLastLine(stream);
              if (whole == null) {
                batch.forEachPart(
                    stream.appendBytesMax(), new ProducerParts(stream, producer, batch.checksum()));
              }
            });
    if (accepted.end() < 0 && whole == null) {
      Repetitions.requireSameParts(stream, producer, batch.checksum());
    } else if (accepted.end() < 0 && whole != null) {
      Repetitions.requireSame(stream, producer, whole);
    } else if (whole != null && whole.length > 0) {
      noteLineEnd(stream, accepted.end());
    }
    return new Result(stream, accepted.end() < 0, accepted.latest());
  }

  /**
   * Ends a line that an upload, a truncation or another writer has left open. Concurrent requests
   * may each do so, which leaves empty lines.
   */
  private void endLastLine(StreamFile stream) throws IOException {
    if (mayEndWithinLine(stream)) {
      appendLines(stream, new byte[] {'\n'});
    }
  }

  private void appendLines(StreamFile stream, byte[] lines) throws IOException {
    noteLineEnd(stream, appends.anonymous().append(stream, lines));
  }

  private void noteLineEnd(StreamFile stream, long offset) {
    if (!stream.isReadable()) {
      lineEnds.put(stream.info().id(), lineEndAt(stream, offset));
    }
  }

  private static LineEnd lineEndAt(StreamFile stream, long offset) {
    return new LineEnd(offset, stream.info().revisions().at(offset));
  }

  private boolean mayEndWithinLine(StreamFile stream) throws IOException {
    ReadChannel.Range range = stream.channel().range(0);
    if (range.length() <= range.firstOffset()) {
      return false;
    } else if (!stream.isReadable()) {
      return !lineEndAt(stream, range.length()).equals(lineEnds.getIfPresent(stream.info().id()));
    }
    try {
      return stream.read(range.length() - 1, 1)[0] != '\n';
    } catch (OnceFsException unreadable) {
      // A lost chunk, or one in a bucket that is down, must not keep new records out.
      return true;
    }
  }
}
