package io.oncefs.runtime.real;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when another process holds the lock of a directory. The message names both. */
public final class DirectoryInUse extends IOException {
  private static final long serialVersionUID = 1L;

  DirectoryInUse(Path directory, String holder) {
    super(directory + " is in use by process " + holder + "; stop that one first");
  }
}
