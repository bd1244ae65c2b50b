package io.oncefs.hadoop;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.DirectoryNotEmpty;
import io.oncefs.client.Interrupted;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadOnly;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import org.apache.hadoop.fs.ClusterStorageCapacityExceededException;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.security.AccessControlException;
import org.jspecify.annotations.Nullable;

/** Converts the client's exceptions to the types that Hadoop applications catch. */
final class Errors {
  private Errors() {}

  /** An action that may fail with one of the client's exceptions. */
  interface Call<T extends @Nullable Object> {
    T run() throws IOException;
  }

  /** An action without a result that may fail with one of the client's exceptions. */
  interface Action {
    void run() throws IOException;
  }

  /** Returns the exception itself if Hadoop has no type for it. */
  static IOException convert(String path, OnceFsException failed) {
    String message = failed.getMessage();
    IOException converted;
    if (failed instanceof NotFound) {
      converted = new FileNotFoundException("File does not exist: " + path + " (" + message + ")");
    } else if (failed instanceof IsADirectory) {
      converted = notAFile(path);
    } else if (failed instanceof AlreadyExists) {
      converted = new FileAlreadyExistsException(message);
    } else if (failed instanceof NotADirectory) {
      converted = new ParentNotDirectoryException(message);
    } else if (failed instanceof DirectoryNotEmpty) {
      converted = new PathIsNotEmptyDirectoryException(path);
    } else if (failed instanceof PermissionDenied || failed instanceof ReadOnly) {
      converted = new AccessControlException(message);
    } else if (failed instanceof QuotaExceeded) {
      converted = new ClusterStorageCapacityExceededException(message);
    } else if (failed instanceof Interrupted) {
      converted = new InterruptedIOException(message);
    } else {
      return failed;
    }
    converted.initCause(failed);
    return converted;
  }

  static FileNotFoundException notAFile(String path) {
    return new FileNotFoundException("Path is not a file: " + path);
  }
}
