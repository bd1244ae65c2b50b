package io.oncefs.ops.cli.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** Normalizes a path in the cluster as a person types it. The masters validate the result. */
public class ClusterPath implements ITypeConverter<String> {
  private static final Pattern REDUNDANT = Pattern.compile("/\\.?(?=/|\\z)");

  /** As in Hadoop, the path of a URI is taken as written: it is not percent-decoded. */
  private static final Pattern URI = Pattern.compile("(?is)oncefs:(?://([^/]*))?(/.*)?");

  @Override
  public String convert(String typed) {
    return normalize(typed);
  }

  /** Marks an argument as a cluster path, but keeps it as typed, because its last slash matters. */
  public static final class AsTyped extends ClusterPath {
    @Override
    public String convert(String typed) {
      return typed;
    }
  }

  /** Returns the masters that a URI names, or the empty string if it is no URI or names none. */
  static String authority(String typed) {
    Matcher uri = URI.matcher(typed);
    return uri.matches() && uri.group(1) != null ? uri.group(1) : "";
  }

  private static String withoutScheme(String typed) {
    Matcher uri = URI.matcher(typed);
    if (!uri.matches()) {
      return typed;
    }
    return uri.group(2) == null ? "/" : uri.group(2);
  }

  /**
   * Removes the scheme and masters of a URI, doubled and trailing slashes, and {@code .}
   * components.
   */
  public static String normalize(String typed) {
    String path = REDUNDANT.matcher(withoutScheme(typed)).replaceAll("");
    return path.isEmpty() && !typed.isEmpty() ? "/" : path;
  }

  /** Whether the way a path is typed says that it is a directory. */
  public static boolean namesDirectory(String typed) {
    return typed.endsWith("/") || typed.endsWith("/.");
  }

  /** Returns the path of an entry in a directory. */
  public static String child(String directory, String name) {
    return directory.endsWith("/") ? directory + name : directory + "/" + name;
  }

  /** Returns the directory that contains a normalized absolute path. */
  public static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  /** The last component of a normalized path. */
  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
