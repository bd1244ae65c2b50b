package io.oncefs.master.model;

import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds a valid absolute path. {@link #problemWith} says which rule an invalid path breaks. */
public record FilePath(String text) {
  public static final FilePath ROOT = new FilePath("/");

  public FilePath {
    String problem = problemWith(text);
    Checks.argument(problem == null, "%s", problem);
  }

  /** Returns an error message for an invalid path, or null if the path is valid. */
  public static @Nullable String problemWith(String text) {
    if (!text.startsWith("/")) {
      return "a path must be absolute and begin with '/'; got " + quoted(text);
    }
    int bytes = utf8Length(text);
    if (bytes < 0) {
      return "a path must be valid UTF-8; this one has a lone surrogate: " + quoted(text);
    }
    if (bytes > Limits.PATH_BYTES_MAX) {
      return "a path may have at most " + Limits.PATH_BYTES_MAX + " bytes; this one has " + bytes;
    }
    if (text.equals("/")) {
      return null;
    }
    List<String> names = split(text);
    if (names.size() > Limits.PATH_DEPTH_MAX) {
      return "a path may have at most "
          + Limits.PATH_DEPTH_MAX
          + " components; this one has "
          + names.size();
    }
    for (String name : names) {
      String problem = problemWithName(name);
      if (problem != null) {
        return problem + ": " + quoted(text);
      }
    }
    return null;
  }

  private static @Nullable String problemWithName(String name) {
    if (name.isEmpty()) {
      return "a path must not have empty components ('//' or a trailing '/')";
    }
    if (name.equals(".") || name.equals("..")) {
      return "a path must not have '" + name + "' components: write it out from the root";
    }
    int bytes = utf8Length(name);
    if (bytes > Limits.NAME_BYTES_MAX) {
      return "a path component may have at most "
          + Limits.NAME_BYTES_MAX
          + " bytes; one has "
          + bytes;
    }
    if (name.codePoints().anyMatch(Character::isISOControl)) {
      return "a path must not contain control characters";
    }
    return null;
  }

  /** Returns the length of the text in UTF-8, or -1 if it cannot be encoded. */
  private static int utf8Length(String text) {
    try {
      return StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text)).remaining();
    } catch (CharacterCodingException loneSurrogate) {
      return -1;
    }
  }

  /** Returns the text quoted, shortened and printable, for an error message. */
  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("'");
    text.codePoints()
        .limit(80)
        .map(
            c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE ? '?' : c)
        .forEach(quoted::appendCodePoint);
    return quoted.append(text.length() > 80 ? "...'" : "'").toString();
  }

  private static List<String> split(String text) {
    return List.of(text.substring(1).split("/", -1));
  }

  public boolean isRoot() {
    return text.equals("/");
  }

  /** Returns the components of the path; empty for the root. */
  public List<String> names() {
    return isRoot() ? List.of() : split(text);
  }

  /** Returns the last component. The path must not be the root. */
  public String name() {
    return text.substring(text.lastIndexOf('/') + 1);
  }

  /** Returns the path of the first {@code depth} components. */
  public String prefix(int depth) {
    return depth == 0 ? "/" : "/" + String.join("/", names().subList(0, depth));
  }

  /** Whether this is the other path or lies below it. */
  public boolean isWithin(FilePath other) {
    return text.equals(other.text) || other.isRoot() || text.startsWith(other.text + "/");
  }

  @Override
  public String toString() {
    return text;
  }
}
