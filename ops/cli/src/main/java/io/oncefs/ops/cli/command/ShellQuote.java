package io.oncefs.ops.cli.command;

import io.oncefs.common.ShellWord;
import java.nio.file.Path;

/** Quotes a path or name as one shell word. */
public final class ShellQuote {
  private ShellQuote() {}

  /** Of a path of this machine. */
  public static String of(Path path) {
    return of(path.toString());
  }

  /** As it is if a shell would take it so, else in quotes. */
  public static String of(String word) {
    return ShellWord.of(word);
  }
}
