package io.oncefs.client;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.flow.Interrupts;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.protocol.file.TreeLock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * Converts failures to the API's exceptions. They are created on the waiting thread, so that they
 * have its stack trace.
 */
final class ExceptionMapper {
  private ExceptionMapper() {}

  static OnceFsException of(Failure failure) {
    // Only a final failure may say this. The same refusal can also explain an unknown outcome.
    boolean inMirror = failure.isRefusedByMirror();
    String message = inMirror ? Failures.notStored(failure) : failure.message();
    long detail = failure.detail();
    return switch (failure.kind()) {
      case NOT_FOUND -> new NotFound(message);
      case ALREADY_EXISTS -> new AlreadyExists(message);
      case NOT_A_DIRECTORY -> new NotADirectory(message);
      case IS_A_DIRECTORY -> new IsADirectory(message);
      case DIRECTORY_NOT_EMPTY -> new DirectoryNotEmpty(message);
      case INVALID_ARGUMENT -> new InvalidArgument(message);
      case LIMIT_EXCEEDED -> new LimitExceeded(message, detail);
      case WRITER_FENCED -> new WriterFenced(message, detail);
      case WRITER_EXPIRED -> new WriterExpired(message);
      case OUT_OF_SEQUENCE -> new OutOfSequence(message, detail);
      case SEQUENCE_REUSED -> new SequenceReused(message, detail);
      case PRECONDITION_FAILED -> new PreconditionFailed(message, detail);
      case OUTCOME_UNKNOWN -> {
        String writer = failure.writer() == null ? "" : failure.writer().text();
        Failure fenced = failure.earlier();
        yield fenced == null
            ? new OutcomeUnknown(message, writer, detail)
            : new OutcomeUnknown(message, writer, detail, of(fenced));
      }
      case APPENDER_STOPPED -> {
        Failure first = failure.earlier();
        yield first == null
            ? new AppenderStopped(message)
            : new AppenderStopped(message, of(first));
      }
      case UNAVAILABLE, STALE -> new Unavailable(message);
      case CORRUPT -> new Corrupt(message);
      case ROLLED_BACK -> new RolledBack(message);
      case DEADLINE_EXCEEDED -> new DeadlineExceeded(message);
      case FINISHED -> new FileFinished(message);
      case PERMISSION_DENIED -> new PermissionDenied(message, inMirror);
      case UPGRADE_REQUIRED -> new UpgradeRequired(message);
      case READ_ONLY -> new ReadOnly(message, inMirror, detail == TreeLock.REFUSAL_DETAIL);
      case QUOTA_EXCEEDED -> new QuotaExceeded(message, detail);
      case TRUNCATED -> new Truncated(message, detail);
      case TRIMMED -> new Trimmed(message, detail);
      case RECORD_TRIMMED -> new RecordTrimmed(message, detail);
      case CURSOR_EXPIRED -> new CursorExpired(message);
      case MALFORMED_RECORD -> new MalformedRecord(message, detail);
      case CLOSED -> new ClientClosed(message);
    };
  }

  /**
   * Waits for a session's future. It needs no timeout, because each operation has its own deadline.
   */
  static <T> T await(CompletableFuture<T> future) throws OnceFsException {
    return await(future, "");
  }

  /** Waits for an operation on the file that was opened by this path, which a denial then names. */
  static <T> T await(CompletableFuture<T> future, String path) throws OnceFsException {
    try {
      return Interrupts.<T, ExecutionException>await(future::get);
    } catch (ExecutionException failed) {
      throw of(OperationFailed.failureOf(failed).naming(path));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Interrupted("interrupted while waiting; the operation may still take effect");
    }
  }

  /**
   * Waits for a resource. After an interrupt, {@code closer} releases the resource when it arrives.
   */
  static <T> T await(CompletableFuture<T> future, Consumer<T> closer) throws OnceFsException {
    return await(future, "", closer);
  }

  static <T> T await(CompletableFuture<T> future, String path, Consumer<T> closer)
      throws OnceFsException {
    try {
      return await(future, path);
    } catch (Interrupted interrupted) {
      CompletableFuture<Void> unused = future.thenAccept(closer);
      throw interrupted;
    }
  }
}
