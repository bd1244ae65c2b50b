package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadChannel;
import java.io.IOException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ETag and the checksum of an object or a part.
 *
 * <p>An upload stores them in an attribute, after the file's original id, length and modification
 * time. They apply only while those are unchanged, and the file is in its first revision. Any other
 * file gets an ETag that is derived from its id, its length and its revision. That one has the form
 * of a multipart ETag, so that no client takes it for an MD5 digest.
 *
 * @param etag without quotes
 * @param algorithm of the checksum, such as {@code CRC32}; empty if there is none
 * @param checksum as it is written in a header
 */
public record Digests(String etag, String algorithm, String checksum) {
  static final String ATTRIBUTE = ObjectInfo.PREFIX + "digests";

  /**
   * From this length on, clients download an object in ranges, and its derived ETag includes the
   * number of truncations that began no revision, because they were made below feature level 9.
   * That takes a lookup for each file, so listings cannot afford it for small ones.
   */
  private static final long COUNTED_LENGTH_MIN = 5 << 20;

  private static final Pattern STORED = Pattern.compile("([0-9a-f-]+) (\\w*) (\\S*)");
  private static final Pattern STORED_WITH_VERSION =
      Pattern.compile("(\\d{1,18}) (\\d{1,18}) \\S+ " + STORED.pattern());
  private static final Pattern DERIVED = Pattern.compile("[0-9a-f]{16}([0-7][0-9a-f]{15})-1");
  private static final Digests EMPTY = new Digests("d41d8cd98f00b204e9800998ecf8427e", "", "");

  static Digests of(FileInfo file, byte @Nullable [] attribute) {
    String text = attribute == null ? "" : new String(attribute, UTF_8);
    String version = versionOf(file);
    Matcher stored =
        STORED.matcher(text.startsWith(version) ? text.substring(version.length()) : "");
    if (stored.matches() && file.revisions().at(file.length()) == 0) {
      return new Digests(stored.group(1), stored.group(2), stored.group(3));
    }
    return file.directory() ? EMPTY : derived(file, file.length());
  }

  /** A length that a file has had, and its digests then. */
  record Version(long length, Digests digests) {}

  /** Returns the version of a file that had an ETag; null if the ETag is of another file. */
  static @Nullable Version versionWith(String etag, FileInfo file, byte @Nullable [] attribute) {
    Matcher stored =
        STORED_WITH_VERSION.matcher(attribute == null ? "" : new String(attribute, UTF_8));
    if (stored.matches()
        && Long.parseLong(stored.group(1)) == file.originalId()
        && stored.group(3).equals(etag)
        && file.revisions().at(Long.parseLong(stored.group(2))) == 0) {
      return new Version(
          Long.parseLong(stored.group(2)), new Digests(etag, stored.group(4), stored.group(5)));
    }
    Matcher derived = DERIVED.matcher(etag);
    if (!derived.matches()) {
      return null;
    }
    long length = HexFormat.fromHexDigitsToLong(derived.group(1));
    Digests digests = derived(file, length);
    return digests.etag.equals(etag) ? new Version(length, digests) : null;
  }

  private static Digests derived(FileInfo file, long length) {
    return derived(file.originalId(), file.revisions().at(length), length);
  }

  private static Digests derived(long id, long rewrite, long length) {
    return new Digests(
        HexFormat.of().toHexDigits(id ^ Long.reverse(rewrite))
            + HexFormat.of().toHexDigits(length)
            + "-1",
        "",
        "");
  }

  /** Returns the derived ETag that a file has at a length. */
  static Digests lookUp(OnceFs fs, FileInfo file, long length) throws IOException {
    return length < COUNTED_LENGTH_MIN || file.revisions().at(length) != 0
        ? derived(file, length)
        : derived(file.originalId(), rewrites(fs, file.id(), length), length);
  }

  /** Returns the number of truncations, or 0 if none was below this length. */
  private static long rewrites(OnceFs fs, long id, long length) throws IOException {
    try (ReadChannel channel = fs.channel(id)) {
      return channel.untruncatedSize() < length ? channel.truncationCount() : 0;
    } catch (NotFound | PermissionDenied unreadable) {
      return 0;
    }
  }

  /** Returns these digests, or for a derived ETag the result of {@link #lookUp}. */
  Digests withTruncations(OnceFs fs, FileInfo file) throws IOException {
    return areOfContent(file) || !file.lengthExact() ? this : lookUp(fs, file, file.length());
  }

  /**
   * Whether the file may have had this ETag with other content, before a truncation that began no
   * revision.
   */
  boolean mayBeReused(OnceFs fs, FileInfo file) throws IOException {
    return !areOfContent(file)
        && file.length() < COUNTED_LENGTH_MIN
        && file.revisions().at(file.length()) == 0
        && rewrites(fs, file.id(), file.length()) > 0;
  }

  /** Returns the ETag as a header has it. */
  public String quotedEtag() {
    return '"' + etag + '"';
  }

  /** Returns the name of the XML element for the checksum, such as {@code ChecksumCRC32}. */
  public String checksumElement() {
    return "Checksum" + algorithm;
  }

  /** Returns null if there is no checksum. */
  public @Nullable String checksumOrNull() {
    return algorithm.isEmpty() ? null : checksum;
  }

  /** Whether these were computed from the bytes of the file. */
  boolean areOfContent(FileInfo file) {
    return !etag.endsWith(HexFormat.of().toHexDigits(file.length()) + "-1");
  }

  /** Stores them with a file that no one else is changing. */
  void store(OnceFs fs, FileInfo file) throws OnceFsException {
    fs.setAttribute(file.path(), ATTRIBUTE, (versionOf(file) + text()).getBytes(UTF_8));
  }

  /** Returns the part of the attribute that follows the version of the file. */
  String text() {
    return etag + " " + algorithm + " " + checksum;
  }

  private static String versionOf(FileInfo file) {
    return file.originalId() + " " + file.length() + " " + file.modifiedMillis() + " ";
  }
}
