package io.oncefs.ops.gateway.stream;

import java.util.Locale;
import java.util.regex.Pattern;

/** The value of a Content-Type header. */
public record ContentType(String text) {
  /** The type of a file that was not created as a stream. */
  static final ContentType BYTES = new ContentType("application/octet-stream");

  private static final int LENGTH_MAX = 255;
  private static final Pattern SYNTAX =
      Pattern.compile("[\\w!#$&^.+-]+/[\\w!#$&^.+-]+ *(;[ -~]*)?");

  /** Checks that the text is a media type, and is safe to repeat in a header. */
  public static ContentType parse(String text) throws StreamError {
    if (text.length() > LENGTH_MAX || !SYNTAX.matcher(text).matches()) {
      throw StreamError.badRequest(
          "Content-Type must be a media type of at most "
              + LENGTH_MAX
              + " characters, such as text/plain");
    }
    return new ContentType(text);
  }

  private String mediaType() {
    return text.split(";", -1)[0].strip().toLowerCase(Locale.ROOT);
  }

  /** Compares without case and without parameters. */
  boolean matches(ContentType other) {
    return mediaType().equals(other.mediaType());
  }

  public boolean isJson() {
    return mediaType().equals("application/json");
  }

  public boolean isText() {
    return mediaType().startsWith("text/");
  }
}
