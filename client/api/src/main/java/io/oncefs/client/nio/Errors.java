package io.oncefs.client.nio;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.DirectoryNotEmpty;
import io.oncefs.client.FileFinished;
import io.oncefs.client.Interrupted;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadOnly;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Converts the client's exceptions to those of {@code java.nio.file}. The original is the cause.
 */
final class Errors {
  private Errors() {}

  static IOException convert(Path path, @Nullable Path otherPath, OnceFsException failed) {
    String file = path.toString();
    String other = otherPath == null ? null : otherPath.toString();
    String reason = failed.getMessage();
    IOException converted;
    if (failed instanceof NotFound) {
      converted = new NoSuchFileException(file, other, reason);
    } else if (failed instanceof AlreadyExists) {
      converted = new FileAlreadyExistsException(other == null ? file : other);
    } else if (failed instanceof DirectoryNotEmpty) {
      converted = new DirectoryNotEmptyException(other == null ? file : other);
    } else if (failed instanceof NotADirectory && other == null) {
      converted = new NotDirectoryException(file);
    } else if (failed instanceof PermissionDenied
        || failed instanceof ReadOnly
        || failed instanceof FileFinished) {
      converted = new AccessDeniedException(file, other, reason);
    } else if (failed instanceof Interrupted) {
      converted = new InterruptedIOException(file + ": " + reason);
    } else {
      converted = new FileSystemException(file, other, reason);
    }
    converted.initCause(failed);
    return converted;
  }
}
