package io.oncefs.ops.cli.command;

import io.oncefs.common.ShellWord;
import java.nio.file.Path;

/** Quotes a path or name as one shell word. */
public final class ShellQuote {
  private ShellQuote() {}

  /** Quotes a local path. */
  public static String of(Path path) {
    return of(path.toString());
  }

  /** Returns the word, in quotes if the shell needs them. */
  public static String of(String word) {
    return ShellWord.of(word);
  }
}
