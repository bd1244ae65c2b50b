package io.oncefs.ops.cli.command;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import org.jspecify.annotations.Nullable;

/** Describes failures of local files, for which the JDK's message is often only the path. */
final class LocalFailures {
  private LocalFailures() {}

  /** Returns the message, or null if this is not a failure of a local file. */
  static @Nullable String message(Exception exception) {
    if (!(exception instanceof FileSystemException failed)) {
      return null;
    }
    String file = failed.getFile();
    if (failed instanceof NoSuchFileException) {
      return "no local file " + file;
    }
    if (failed instanceof FileAlreadyExistsException) {
      return "local file " + file + " exists";
    }
    if (failed instanceof AccessDeniedException) {
      return "no permission to read or write " + file + " (as " + user() + ")";
    }
    if (failed instanceof NotDirectoryException) {
      return "local " + file + " is not a directory";
    }
    if (failed instanceof DirectoryNotEmptyException) {
      return "local directory " + file + " is not empty";
    }
    String reason = failed.getReason();
    // In a copy or a move, either file may be the cause.
    String files = failed.getOtherFile() == null ? file : file + " -> " + failed.getOtherFile();
    return "local file " + files + ": " + (reason == null ? "it cannot be used" : reason);
  }

  /** Returns the command to suggest, or null if there is none. */
  static @Nullable String next(Exception exception) {
    if (exception instanceof FileSystemException failed
        && (failed instanceof AccessDeniedException || failed instanceof NotDirectoryException)) {
      return "ls -ld " + ShellQuote.of(failed.getFile());
    }
    return null;
  }

  private static String user() {
    return System.getProperty("user.name", "an unknown user");
  }
}
