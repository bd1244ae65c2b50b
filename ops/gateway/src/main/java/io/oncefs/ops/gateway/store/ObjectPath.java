package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A bucket and a key that are known to name a path inside that bucket. Every path that comes from a
 * request is made here.
 *
 * @param bucket the path of the bucket's directory
 * @param key empty for the bucket itself; a key that ends with a slash names a directory
 */
public record ObjectPath(String bucket, String key) {
  private static final Pattern BUCKET =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{1,253}[A-Za-z0-9_-]");

  private static final Pattern CURSORS = Pattern.compile("(^|/)(\\.[^/]+)?\\.consumers/");

  /** Returns the bucket with a name. */
  public static ObjectPath ofBucket(String root, String name) throws S3Error {
    if (!isBucketName(name)) {
      throw new S3Error(
          Code.InvalidBucketName,
          "A bucket name has 3 to 255 letters, digits, dots, hyphens and underscores.");
    }
    return new ObjectPath((root.equals("/") ? "" : root) + "/" + name, "");
  }

  public static boolean isBucketName(String name) {
    return BUCKET.matcher(name).matches();
  }

  /** Returns an object of this bucket. */
  public ObjectPath object(String objectKey) throws S3Error {
    if (!isKey(objectKey)) {
      throw new S3Error(
          Code.InvalidArgument,
          "A key must be a path: names of 1 to 255 bytes between single slashes, other than . and"
              + " .., and without control characters.");
    }
    if (isAmongCursors(objectKey)) {
      throw new S3Error(
          Code.AccessDenied,
          "Directories named .consumers or .FILE.consumers hold the cursors of consumers, which are"
              + " not objects.");
    }
    return new ObjectPath(bucket, objectKey);
  }

  /** Whether a key is that of a directory of consumers' cursors, or of something below one. */
  static boolean isAmongCursors(String key) {
    return CURSORS.matcher(key).find();
  }

  static boolean isKey(String key) {
    return Stream.of(withoutSlash(key).split("/", -1)).allMatch(ObjectPath::isName);
  }

  static boolean isName(String name) {
    return !name.isEmpty()
        && !name.equals(".")
        && !name.equals("..")
        && name.getBytes(UTF_8).length <= Limits.NAME_BYTES_MAX
        && name.codePoints().noneMatch(Character::isISOControl);
  }

  private static String withoutSlash(String key) {
    return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
  }

  /** Returns the path of the file or directory. */
  String path() {
    return key.isEmpty() ? bucket : bucket + "/" + withoutSlash(key);
  }

  boolean isDirectory() {
    return key.endsWith("/");
  }

  boolean isBucket() {
    return key.isEmpty();
  }

  /** Returns an entry of this directory. */
  ObjectPath child(FileInfo entry) {
    return new ObjectPath(bucket, key + DirectoryCursor.keyOf(entry));
  }

  /** Returns the name of the bucket. */
  public String bucketName() {
    return bucket.substring(bucket.lastIndexOf('/') + 1);
  }

  /** Returns the directory that holds this, which may be the bucket. */
  ObjectPath parent() {
    return new ObjectPath(bucket, key.substring(0, withoutSlash(key).lastIndexOf('/') + 1));
  }
}
