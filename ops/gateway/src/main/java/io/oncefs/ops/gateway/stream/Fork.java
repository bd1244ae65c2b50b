package io.oncefs.ops.gateway.stream;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.common.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The fork headers of a request.
 *
 * @param source the path of the file to fork
 * @param offset where to fork it; null for its end
 * @param subOffset how many bytes or JSON messages after the offset are included
 */
public record Fork(String source, @Nullable String offset, long subOffset) {
  /** Offsets of more distant sources are not valid in a fork. */
  private static final int ANCESTORS_MAX = 32;

  private static final int SCAN_BYTES = 64 << 10;
  private static final int OWNER_READ_WRITE = 0b110_000_000;

  /** Returns the text by which a repeated request is recognized. */
  String describe() {
    return source + "\n" + Objects.toString(offset, "now") + "\n" + subOffset;
  }

  /**
   * Clones the source, cuts the clone, and removes what described the source as a stream.
   *
   * @return the clone's {@link StreamConfig#ancestry}
   */
  List<StreamOffset> cloneTo(StreamFile from, String path) throws IOException {
    StreamFile.Span forked = end(from);
    StreamOffset end = forked.start();
    OnceFs fs = from.fs();
    FileInfo clone =
        from.info().inSnapshot() ? cloneWithoutWriters(fs, path) : fs.clone(source, path);
    // The clone was made by path, and after the offset was checked.
    if (fs.channel(source).info().id() != from.info().id()
        || !from.hasBytesBefore(end, from.channel().range(end.truncations()))) {
      throw StreamError.unavailable("the source was replaced or cut while it was forked");
    }
    if (from.caller().secure()) {
      int mode = fs.permissions(path).mode();
      if ((mode & OWNER_READ_WRITE) != OWNER_READ_WRITE) {
        fs.chmod(path, mode | OWNER_READ_WRITE);
      }
    }
    if (clone.length() > end.position()) {
      fs.truncate(path, end.position());
    }
    for (String name : fs.attributes(path).keySet()) {
      if (name.startsWith(StreamConfig.PREFIX)) {
        fs.removeAttribute(path, name);
      }
    }
    return ancestry(
        from,
        forked,
        new StreamOffset(clone.id(), fs.channel(path).range(0).truncations(), end.position(), 0));
  }

  /** The clone of a snapshot would continue its producers, but the clone of that clone does not. */
  private FileInfo cloneWithoutWriters(OnceFs fs, String path) throws IOException {
    String between = path + "-source";
    try {
      fs.clone(source, between);
      return fs.clone(between, path);
    } finally {
      StreamCreation.discard(fs, between);
    }
  }

  /** Returns the span that begins where the fork diverges. */
  private StreamFile.Span end(StreamFile from) throws IOException {
    StreamFile.Span span;
    try {
      span = from.from(Objects.toString(offset, "now"));
    } catch (StreamError invalid) {
      throw StreamError.badRequest("Stream-Fork-Offset is not valid: " + invalid.getMessage());
    }
    long position = span.position();
    long left = subOffset;
    if (!from.config().type().isJson()) {
      long step = Math.min(left, span.length() - position);
      position += step;
      left -= step;
    }
    // A sub-offset points into one append.
    long scanEnd = Math.min(span.length(), position + Limits.RECORD_BYTES_MAX);
    while (left > 0 && position < scanEnd) {
      byte[] bytes = from.read(position, (int) Math.min(SCAN_BYTES, scanEnd - position));
      for (int i = 0; i < bytes.length && left > 0; i++) {
        position++;
        left -= bytes[i] == '\n' ? 1 : 0;
      }
    }
    if (left > 0) {
      throw StreamError.badRequest("Stream-Fork-Sub-Offset is beyond the end of the source");
    }
    return new StreamFile.Span(span.offsets(), position, span.length());
  }

  private static List<StreamOffset> ancestry(
      StreamFile from, StreamFile.Span forked, StreamOffset own) throws IOException {
    StreamOffset end = forked.start();
    List<StreamOffset> ancestry = new ArrayList<>(List.of(own, end));
    // The source's earlier revisions are shared too. The last one that this adds is revision 0.
    while (end.revision() != 0) {
      end = forked.offsets().at(forked.offsets().revisions().startAt(end.position()));
      ancestry.add(end);
    }

    List<StreamOffset> earlier = from.config().ancestry();
    if (!earlier.isEmpty() && earlier.get(0).file() == end.file()) {
      long shared =
          Math.min(
              end.position(), from.channel().range(earlier.get(0).truncations()).unchangedLength());
      earlier.stream()
          .skip(1)
          .limit(ANCESTORS_MAX - 1)
          .forEach(each -> ancestry.add(each.at(Math.min(shared, each.position()))));
    }
    return ancestry;
  }
}
