package io.oncefs.ops.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An object: its file, and what the file's attributes say about it.
 *
 * @param headers the content headers and the user metadata, by their HTTP names in lower case
 */
public record ObjectInfo(FileInfo file, Digests digests, Map<String, String> headers) {
  /** The start of the names of all attributes that the gateway uses. */
  static final String PREFIX = "s3.";

  private static final Pattern HEADER =
      Pattern.compile(
          "cache-control|content-(disposition|encoding|language|type)|expires"
              + "|x-amz-meta-[a-z0-9!#$%&'*+.^_`|~-]+");

  /** Whether a header, named in lower case, is stored with an object. */
  public static boolean isStored(String header) {
    return HEADER.matcher(header).matches();
  }

  static ObjectInfo of(FileInfo file, Map<String, byte[]> attributes) {
    return new ObjectInfo(
        file, Digests.of(file, attributes.get(Digests.ATTRIBUTE)), headersIn(attributes));
  }

  static Map<String, String> headersIn(Map<String, byte[]> attributes) {
    Map<String, String> headers = new TreeMap<>();
    attributes.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX) && isStored(name.substring(PREFIX.length()))) {
            headers.put(name.substring(PREFIX.length()), new String(value, UTF_8));
          }
        });
    return headers;
  }

  /** Adds headers to the attributes of a new file. */
  static FileBuilder withHeaders(FileBuilder file, Map<String, String> headers) {
    headers.forEach((name, value) -> file.attribute(PREFIX + name, value.getBytes(UTF_8)));
    return file;
  }

  /** Makes these the headers of an existing file or directory. This is not atomic. */
  static void replaceHeaders(OnceFs fs, String path, Map<String, String> headers)
      throws OnceFsException {
    for (String old : headersIn(fs.attributes(path)).keySet()) {
      if (!headers.containsKey(old)) {
        fs.removeAttribute(path, PREFIX + old);
      }
    }
    for (Map.Entry<String, String> each : headers.entrySet()) {
      fs.setAttribute(path, PREFIX + each.getKey(), each.getValue().getBytes(UTF_8));
    }
  }

  /** Returns the modification time in whole seconds, as HTTP has it. */
  public Instant modified() {
    return Instant.ofEpochMilli(file.modifiedMillis()).truncatedTo(ChronoUnit.SECONDS);
  }
}
