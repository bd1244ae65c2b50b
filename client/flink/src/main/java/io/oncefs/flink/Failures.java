package io.oncefs.flink;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.DirectoryNotEmpty;
import io.oncefs.client.Interrupted;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadOnly;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;

/** Converts the client's exceptions to those that Flink's own file systems throw. */
final class Failures {
  private Failures() {}

  static IOException translate(OnceFsException failure, String path) {
    String message = failure.getMessage();
    IOException translated;
    if (failure instanceof NotFound
        || failure instanceof NotADirectory
        || failure instanceof IsADirectory) {
      translated = new FileNotFoundException(path + ": " + message);
    } else if (failure instanceof AlreadyExists) {
      translated = new FileAlreadyExistsException(path, null, message);
    } else if (failure instanceof DirectoryNotEmpty) {
      translated = new DirectoryNotEmptyException(path);
    } else if (failure instanceof PermissionDenied || failure instanceof ReadOnly) {
      translated = new AccessDeniedException(path, null, message);
    } else if (failure instanceof Interrupted) {
      translated = new InterruptedIOException(path + ": " + message);
    } else {
      translated = new IOException(path + ": " + message);
    }
    translated.initCause(failure);
    return translated;
  }
}
