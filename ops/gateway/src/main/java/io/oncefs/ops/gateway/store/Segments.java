package io.oncefs.ops.gateway.store;

import io.oncefs.client.ChunkLocation;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.Trimmed;
import io.oncefs.client.Truncated;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shows each file as immutable objects below {@code FILE/.segments/}, one for each readable extent.
 * No real key can be there, because {@code a} and {@code a/b} cannot both exist. Below a directory,
 * {@code .segments} is an ordinary name, or else the {@link SegmentTree}.
 *
 * <p>Nothing is stored. A {@link SegmentName} is valid while the file has its bytes, wherever the
 * chunks end. So an open segment stays readable when the file grows, and so does a name from
 * another site.
 *
 * <p>A listing after a segment's name continues exactly at that segment's end, or fails. Its pages
 * therefore have no gap and no overlap.
 */
final class Segments {
  private static final String DIRECTORY = "/.segments/";
  private static final Pattern TABLE_NAME = Pattern.compile("(?i)\\.[ct]sv$");
  private static final Pattern JSON_NAME = Pattern.compile("(?i)\\.(json|jsonl|ndjson)$");

  /** Three ASCII characters and a line feed in UTF-16, of either byte order. */
  private static final Pattern WIDE_LINE_END = Pattern.compile("(?:[\\t\\r -~]\\x00){3}\\n\\x00");

  private static final int SAMPLE_BYTES = 64 << 10;
  private static final String CONTENT_TYPE = ObjectInfo.PREFIX + "content-type";

  private final OnceFs fs;
  private final ObjectPath fileKey;

  /** The part of the key or prefix after the directory. */
  private final String name;

  /** The part of the key or prefix before the name. */
  private final String directory;

  Segments(OnceFs fs, ObjectPath fileKey, String directory, String name) {
    this.directory = directory;
    this.fs = fs;
    this.fileKey = fileKey;
    this.name = name;
  }

  /** Returns the view that a key or a prefix may be in; null if its form rules that out. */
  static @Nullable Segments at(OnceFs fs, String bucket, String key) {
    String directory = key.substring(0, key.lastIndexOf('/') + 1);
    if (!directory.endsWith(DIRECTORY)
        || !ObjectPath.isKey(directory)
        || ObjectPath.isAmongCursors(directory)) {
      return null;
    }
    String file = directory.substring(0, directory.length() - DIRECTORY.length());
    return new Segments(
        fs, new ObjectPath(bucket, file), directory, key.substring(directory.length()));
  }

  /** Like {@link #at}, but also finds the key of a segment in the view of a directory. */
  static @Nullable Segments ofKey(OnceFs fs, ObjectPath object) throws OnceFsException {
    Segments inTree = SegmentTree.segmentAt(fs, object);
    return inTree != null ? inTree : at(fs, object.bucket(), object.key());
  }

  /** Returns the prefix of a file's segments. */
  static String prefixOf(ObjectPath file) {
    return file.key() + DIRECTORY;
  }

  /** Fails if a key is in the view of a file. */
  static void refuseChange(OnceFs fs, ObjectPath object) throws IOException {
    Segments view = ofKey(fs, object);
    FileInfo file = view == null ? null : view.stat();
    if (file != null && !file.directory()) {
      throw new S3Error(
          Code.InvalidRequest,
          "Segments are read-only. To drop old records, trim the file or set a retention.");
    }
  }

  /** Returns the error for bytes that are lost. It is not a 404, which some tools skip silently. */
  static S3Error gone(String reason) {
    return new S3Error(
        Code.SegmentGone,
        reason
            + "  List the segments again. A loader must then leave out what it has already"
            + " loaded.");
  }

  private @Nullable FileInfo stat() throws OnceFsException {
    try {
      return fs.stat(fileKey.path());
    } catch (NotFound | NotADirectory none) {
      return null;
    }
  }

  /** Returns the segment with this key; null if the key is no segment of an existing file. */
  @Nullable ObjectInfo find() throws IOException {
    SegmentName segment = SegmentName.parse(name);
    if (segment == null) {
      return null;
    }
    for (int attempt = 0; attempt < ObjectStore.ATTEMPTS; attempt++) {
      FileInfo file = stat();
      if (file == null || file.directory() || !segment.hasExtensionOf(file)) {
        return null;
      }
      try {
        Map<String, byte[]> attributes = requireReadable(file);
        requireBytes(file, segment, segment.start());
        List<ChunkLocation> last = fs.locationPage(file, segment.end() - 1, 1);
        if (!last.isEmpty() && last.get(0).offset() < segment.end()) {
          requireWholeRows(file, segment);
          return describe(file, segment, last.get(0), attributes);
        }
      } catch (NotFound | NotADirectory moved) {
        // The next attempt sees what is at the path now.
      }
    }
    throw S3Error.contended(fileKey.key());
  }

  /**
   * Fails if a segment of text ends within a line. Unlike a JSON reader, a CSV reader would take
   * both halves for rows.
   */
  private void requireWholeRows(FileInfo file, SegmentName segment) throws IOException {
    if (JSON_NAME.matcher(file.path()).find() || (segment.end() == file.length() && !file.open())) {
      return;
    }
    long from = Math.max(segment.start(), segment.end() - SAMPLE_BYTES);
    try (ReadChannel channel = fs.channel(file.id());
        InputStream in = channel.stream(from, segment.end(), SAMPLE_BYTES)) {
      String sample =
          new String(in.readNBytes((int) (segment.end() - from)), StandardCharsets.ISO_8859_1);
      if (endsWithinLine(file, sample)) {
        throw new S3Error(
            Code.InvalidRequest,
            "This segment ends within a row, because the file was not appended to in whole lines."
                + " Read the file as one object.");
      }
    } catch (Trimmed | Truncated edited) {
      throw gone("The file no longer has the bytes of this segment.");
    }
  }

  /**
   * @param sample the last bytes of a segment, each as one character
   */
  private static boolean endsWithinLine(FileInfo file, String sample) {
    if (WIDE_LINE_END.matcher(sample).find()) {
      // Half of a character is no end of a line.
      return sample.length() % 2 != 0 || !(sample.endsWith("\n\0") || sample.endsWith("\0\n"));
    }
    boolean isText =
        TABLE_NAME.matcher(file.path()).find()
            || (!sample.contains("\0")
                && (sample.contains("\n") || sample.length() == SAMPLE_BYTES));
    return isText && !sample.endsWith("\n");
  }

  /** Returns a page of the segments with this prefix; null if the prefix is not below a file. */
  @Nullable Listing list(String delimiter, String after, int max) throws IOException {
    return list(stat(), delimiter, after, max);
  }

  /**
   * @param found the file's exact status, or null if it is missing
   */
  @Nullable Listing list(@Nullable FileInfo found, String delimiter, String after, int max)
      throws IOException {
    String afterName =
        after.startsWith(directory)
            ? after.substring(directory.length())
            : DirectoryCursor.compare(after, directory) < 0 ? "" : DirectoryCursor.LAST;
    for (int attempt = 0; attempt < ObjectStore.ATTEMPTS; attempt++) {
      FileInfo file = attempt == 0 ? found : stat();
      if (file == null && SegmentName.parse(afterName) != null) {
        throw gone("The file was deleted or renamed.");
      } else if (file == null || file.directory()) {
        return null;
      }
      requireDelimiter(delimiter);
      try {
        requireReadable(file);
        Listing page = page(file, afterName, max);
        if (page != null) {
          return page;
        }
      } catch (NotFound | NotADirectory moved) {
        // The next attempt sees what is at the path now.
      }
    }
    throw S3Error.contended(fileKey.key());
  }

  static void requireDelimiter(String delimiter) throws S3Error {
    if (!delimiter.isEmpty() && !delimiter.equals("/")) {
      throw new S3Error(
          Code.InvalidArgument, "A listing of segments takes only / as its delimiter.");
    }
  }

  /** Returns null if the file was trimmed or truncated since it had this status. */
  private @Nullable Listing page(FileInfo file, String afterName, int max) throws IOException {
    SegmentName previous = SegmentName.parse(afterName);
    if (previous != null) {
      requireBytes(file, previous, previous.end());
    }
    long first = previous == null ? file.firstOffset() : previous.end();
    long offset =
        Math.max(
            first,
            Math.max(SegmentName.lowestStartFrom(name), SegmentName.lowestStartFrom(afterName)));
    Map<String, ObjectInfo> objects = new LinkedHashMap<>();
    String lastKey = null;
    // The first chunk may sort before the page, and one more shows whether there is a next page.
    int wanted = max + 2;
    List<ChunkLocation> chunks = fs.locationPage(file, offset, wanted);
    for (ChunkLocation chunk : chunks) {
      if (chunk.offset() > offset) {
        return null;
      }
      offset = chunk.offset() + chunk.length();
      SegmentName segment =
          SegmentName.of(file, Math.max(first, chunk.offset()), offset, isOpenAt(file, offset));
      String text = segment.text();
      if (text.startsWith(name) && DirectoryCursor.compare(text, afterName) > 0) {
        if (objects.size() == max) {
          return new Listing(objects, List.of(), lastKey);
        }
        lastKey = directory + text;
        objects.put(lastKey, describe(file, segment, chunk, Map.of()));
      }
    }
    return chunks.size() < wanted && offset < file.length()
        ? null
        : new Listing(objects, List.of(), null);
  }

  /** Whether the extent that ends at an offset may grow. It cannot if an empty chunk follows it. */
  private boolean isOpenAt(FileInfo file, long end) throws OnceFsException {
    if (!file.open() || end < file.length()) {
      return false;
    }
    try (ReadChannel channel = fs.channel(file.id())) {
      // This status comes from the masters alone, so its length is that of the sealed chunks.
      return channel.info().length() != end;
    }
  }

  /**
   * Fails unless the caller may read the file's segments. Returns the attributes that they have.
   */
  private Map<String, byte[]> requireReadable(FileInfo file) throws IOException {
    // Unlike a status and the locations, the attributes need the permission to read.
    byte[] type = fs.attributes(file.path()).get(CONTENT_TYPE);
    return type == null ? Map.of() : Map.of(CONTENT_TYPE, type);
  }

  /**
   * Fails unless the file is unchanged up to a segment's end, and is readable from an offset on.
   */
  private static void requireBytes(FileInfo file, SegmentName segment, long from) throws S3Error {
    if (!segment.isUnchangedIn(file)) {
      throw gone(
          "The file was replaced or truncated, or a restore or a failover may have changed the"
              + " bytes of this segment.");
    } else if (file.firstOffset() > from) {
      throw gone("The file was trimmed to offset " + file.firstOffset() + ".");
    }
  }

  private static ObjectInfo describe(
      FileInfo file, SegmentName segment, ChunkLocation chunk, Map<String, byte[]> attributes) {
    return new ObjectInfo(
        file,
        segment.end() - segment.start(),
        segment.digests(),
        attributes,
        new ObjectInfo.Segment(segment.start(), modifiedMillis(file, chunk)));
  }

  /**
   * Returns the modification time of a segment that ends in a chunk. The last append to an open
   * chunk is that to its file.
   */
  static long modifiedMillis(FileInfo file, ChunkLocation chunk) {
    return chunk.appendedMillis() == 0 ? file.modifiedMillis() : chunk.appendedMillis();
  }
}
