package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts that a multipart upload has joined into an object. They are stored in an attribute:
 *
 * <pre>
 * attribute = etag " " upload " " [ run { "," run } ] " " [ checksum { "," checksum } ]
 * run       = size "x" count
 * </pre>
 *
 * <p>The attribute applies only while the object has that ETag. If it would be too large, the
 * checksums are left out, and then the sizes.
 *
 * @param upload identifies the upload together with its key, because a copy has the attribute too
 * @param sizes empty if they are not known
 * @param checksums empty if they are not known
 */
public record PartLayout(String upload, List<Long> sizes, List<String> checksums) {
  /** The highest number of a part. */
  public static final int PARTS_MAX = 10_000;

  static final String ATTRIBUTE = ObjectInfo.PREFIX + "parts";

  private static final int BYTES_MAX = 16 << 10;
  private static final Pattern RUN = Pattern.compile("(\\d{1,14})x(\\d{1,5})");
  private static final PartLayout UNKNOWN = new PartLayout("", List.of(), List.of());

  static PartLayout of(MultipartUploads.Upload upload, List<ObjectInfo> parts) {
    return new PartLayout(
        tokenOf(upload.object(), upload.id()),
        parts.stream().map(ObjectInfo::size).toList(),
        upload.algorithm().isEmpty()
            ? List.of()
            : parts.stream().map(each -> each.digests().checksum()).toList());
  }

  static String tokenOf(ObjectPath object, String uploadId) {
    return UUID.nameUUIDFromBytes((uploadId + object.path()).getBytes(UTF_8)).toString();
  }

  /** Reads an object's attribute, which any user who may write the file could have changed. */
  static PartLayout decode(ObjectInfo object, byte @Nullable [] attribute) {
    String[] fields =
        attribute == null ? new String[0] : new String(attribute, UTF_8).split(" ", -1);
    if (fields.length != 4 || !fields[0].equals(object.digests().etag())) {
      return UNKNOWN;
    }
    List<Long> sizes = new ArrayList<>();
    for (Matcher run = RUN.matcher(fields[2]); run.find() && sizes.size() < PARTS_MAX; ) {
      sizes.addAll(Collections.nCopies(Integer.parseInt(run.group(2)), Long.valueOf(run.group(1))));
    }
    if (sizes.size() > PARTS_MAX
        || sizes.stream().mapToLong(Long::longValue).sum() != object.size()) {
      sizes.clear();
    }
    List<String> checksums = fields[3].isEmpty() ? List.of() : List.of(fields[3].split(",", -1));
    return new PartLayout(
        fields[1], sizes, checksums.size() == sizes.size() ? checksums : List.of());
  }

  byte[] encode(String etag) {
    StringJoiner runs = new StringJoiner(",");
    for (int first = 0, next = 1; next <= sizes.size(); next++) {
      if (next == sizes.size() || !sizes.get(next).equals(sizes.get(first))) {
        runs.add(sizes.get(first) + "x" + (next - first));
        first = next;
      }
    }
    String start = etag + " " + upload + " ";
    return Stream.of(start + runs + " " + String.join(",", checksums), start + runs + " ")
        .filter(each -> each.length() <= BYTES_MAX)
        .findFirst()
        .orElse(start + " ")
        .getBytes(UTF_8);
  }

  /** Returns the offset of a part, which is counted from 1. */
  public long offsetOf(int number) {
    return sizes.stream().limit(number - 1L).mapToLong(Long::longValue).sum();
  }

  /** Returns the checksum of a part, which is counted from 1; null if it is not known. */
  public @Nullable String checksumOf(int number) {
    return checksums.isEmpty() ? null : checksums.get(number - 1);
  }
}
