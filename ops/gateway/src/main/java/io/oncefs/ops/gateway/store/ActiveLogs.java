package io.oncefs.ops.gateway.store;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.WriterInfo;
import io.oncefs.protocol.UploadWriter;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Keeps an upload from replacing a log that is being written. Clients such as s3fs append by a
 * download and an upload, which would drop what other writers have appended in between.
 */
final class ActiveLogs {
  private static final Duration QUIET = Duration.ofHours(1);
  private static final Clock CLOCK = new RealHost(new HaltOnFault()).clock();

  private ActiveLogs() {}

  /** Fails if a file has got an append within the last hour. */
  static void refuseToReplace(OnceFs fs, FileInfo file) throws IOException {
    if (!file.directory()
        && file.length() > 0
        && CLOCK.wallMillis() - file.modifiedMillis() < QUIET.toMillis()
        && (file.open() || file.modifiedMillis() > file.createdMillis())
        && !isWholeUpload(fs, file)) {
      throw new S3Error(
          S3Error.Code.OperationAborted,
          "The object is a log that got an append in the last hour, and replacing it could drop"
              + " records. Append to it, send If-Match with the ETag that you have read, or delete"
              + " it first.");
    }
  }

  /** An upload through the gateway has its digests. Any other has only its own writer. */
  private static boolean isWholeUpload(OnceFs fs, FileInfo file) throws IOException {
    byte[] digests = fs.attributeOfEach(List.of(file.path()), Digests.ATTRIBUTE).get(file.path());
    if (Digests.of(file, digests).areOfContent(file)) {
      return true;
    } else if (file.open()) {
      return false;
    }
    try {
      List<WriterInfo> writers = fs.writers(file.id()).listIfSealed();
      return writers.size() == 1
          && !writers.getFirst().named()
          && UploadWriter.is(writers.getFirst().writer());
    } catch (PermissionDenied notWritable) {
      // Its directory lets the caller replace the file, which it may not even be able to read.
      return digests == null && !isReadable(fs, file);
    }
  }

  private static boolean isReadable(OnceFs fs, FileInfo file) throws IOException {
    try {
      var _ = fs.attributes(file.path());
      return true;
    } catch (PermissionDenied unreadable) {
      return false;
    }
  }
}
