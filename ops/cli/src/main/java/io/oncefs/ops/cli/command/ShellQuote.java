package io.oncefs.ops.cli.command;

import io.oncefs.common.ShellWord;
import java.nio.file.Path;

/** Makes one word of a shell's line out of a path or a name. */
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
