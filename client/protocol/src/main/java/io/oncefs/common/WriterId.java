package io.oncefs.common;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Identifies a writer of a file, by a name that survives restarts or by a random id that lasts for
 * one process. The same name in another file is another writer.
 */
public final class WriterId implements Comparable<WriterId> {
  private final boolean named;
  private final String text;
  private final long hash;
  private final int bytes;

  private WriterId(boolean named, String text) {
    this.named = named;
    this.text = Objects.requireNonNull(text);
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    this.bytes = utf8.length;
    this.hash = Digest.hashOf(utf8, 0, utf8.length, named ? 1 : 2);
  }

  /**
   * Creates the id of a named writer.
   *
   * @param name 1 to {@link Limits#WRITER_NAME_BYTES_MAX} bytes of valid UTF-8 without control
   *     characters
   */
  public static WriterId named(String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    int bytes = utf8.length;
    Checks.argument(
        bytes >= 1 && bytes <= Limits.WRITER_NAME_BYTES_MAX,
        "a writer name has 1 to %s bytes, got %s",
        Limits.WRITER_NAME_BYTES_MAX,
        bytes);
    Checks.argument(
        name.codePoints().noneMatch(Character::isISOControl),
        "a writer name has no control characters");
    // An unpaired surrogate would be sent as a question mark, which could merge two writers.
    Checks.argument(
        name.equals(new String(utf8, StandardCharsets.UTF_8)), "a writer name is valid Unicode");
    return new WriterId(true, name);
  }

  /** Creates the id of an anonymous writer. */
  public static WriterId random(Id128 id) {
    return new WriterId(false, id.toString());
  }

  public boolean isNamed() {
    return named;
  }

  /** Returns the name, or the random id as a UUID. */
  public String text() {
    return text;
  }

  /** Returns the length of the text in UTF-8. */
  public int bytes() {
    return bytes;
  }

  /** Returns a 64-bit hash of the id for digests. It does not prove equality. */
  public long hash64() {
    return hash;
  }

  @Override
  public int compareTo(WriterId other) {
    int byKind = Boolean.compare(named, other.named);
    return byKind != 0 ? byKind : text.compareTo(other.text);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WriterId that
        && hash == that.hash
        && named == that.named
        && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash);
  }

  @Override
  public String toString() {
    return (named ? "writer:" : "random:") + text;
  }
}
