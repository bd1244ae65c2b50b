package io.oncefs.ops.cli.command;

import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** Normalizes a path in the cluster as a person types it. The masters validate the result. */
public final class ClusterPath implements ITypeConverter<String> {
  private static final Pattern REDUNDANT = Pattern.compile("/\\.?(?=/|\\z)");

  @Override
  public String convert(String typed) {
    return normalize(typed);
  }

  /** Removes doubled and trailing slashes, and {@code .} components. */
  public static String normalize(String typed) {
    String path = REDUNDANT.matcher(typed).replaceAll("");
    return path.isEmpty() && !typed.isEmpty() ? "/" : path;
  }

  /** Whether the way a path is typed says that it is a directory. */
  public static boolean namesDirectory(String typed) {
    return typed.endsWith("/") || typed.endsWith("/.");
  }

  /** The last component of a normalized path. */
  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
