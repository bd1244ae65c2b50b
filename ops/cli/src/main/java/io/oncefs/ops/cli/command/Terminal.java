package io.oncefs.ops.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether the command runs in a terminal. */
public final class Terminal {
  private Terminal() {}

  /**
   * Returns whether standard error is a terminal. Java has no API for this, so it works only on
   * Linux, and returns false elsewhere.
   */
  public static boolean isInteractive() {
    Path standardError = Path.of("/proc/self/fd/2");
    try {
      String target = Files.readSymbolicLink(standardError).toString();
      return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
    } catch (IOException e) {
      return false;
    }
  }
}
