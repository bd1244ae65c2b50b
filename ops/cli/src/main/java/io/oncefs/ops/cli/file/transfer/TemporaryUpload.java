package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FilePermissions;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadOnly;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.Threads;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds an upload under a temporary name beside its target, and renames it when it is complete. An
 * incomplete upload is deleted, also when the process is asked to stop. Only {@code kill -9} leaves
 * it behind, and {@link AbandonedUploads} reports it once it is a day old.
 */
public final class TemporaryUpload {
  /** The prefix of the temporary names. */
  public static final String PREFIX = ".put-";

  private static final long CLEANUP_SECONDS = 5;

  private final OnceFs fs;
  private final String path;
  private final String target;
  private final Consumer<String> messages;
  private boolean mayExist;

  /** Whether the rename was requested. It may then have taken effect, whatever the reply was. */
  private volatile boolean completing;

  private boolean interrupted;

  private TemporaryUpload(OnceFs fs, String path, String target, Consumer<String> messages) {
    this.fs = fs;
    this.path = path;
    this.target = target;
    this.messages = messages;
  }

  /**
   * Creates an empty file with a unique name in the target's directory.
   *
   * @param messages receives the outcome if the process is asked to stop
   */
  public static TemporaryUpload create(
      OnceFs fs, String target, NewFile newFile, Consumer<String> messages)
      throws OnceFsException, InterruptedIOException {
    long random = new RealHost(new HaltOnFault()).entropy().nextLong();
    String path = directory(target) + PREFIX + String.format(Locale.ROOT, "%016x", random);
    TemporaryUpload file = new TemporaryUpload(fs, path, target, messages);
    Threads.atExit("goodbye-put", file::cleanUpAtExit);
    file.create(newFile);
    return file;
  }

  public String path() {
    return path;
  }

  private synchronized void create(NewFile newFile) throws OnceFsException, InterruptedIOException {
    requireNotInterrupted();
    List<FilePermissions> replaced = NewFile.permissionsAt(fs, target).stream().toList();
    mayExist = true;
    try {
      newFile.create(fs, path, replaced);
    } catch (ReadOnly | QuotaExceeded | InvalidArgument | LimitExceeded | NotADirectory refused) {
      mayExist = false;
      throw refused;
    }
  }

  /**
   * Renames the file to its target atomically. It takes the permissions of a file that it replaces.
   */
  public synchronized void complete(boolean replace)
      throws OnceFsException, InterruptedIOException {
    requireNotInterrupted();
    Optional<FilePermissions> replaced =
        replace ? NewFile.permissionsAt(fs, target) : Optional.empty();
    completing = true;
    if (replaced.isPresent()) {
      fs.setPermissions(path, replaced.get());
    }
    if (replace) {
      fs.replace(path, target);
    } else {
      fs.rename(path, target);
    }
    mayExist = false;
  }

  /** Deletes the file after a failure. A failure to delete is added to that one as suppressed. */
  public synchronized void discard(Exception failed) {
    try {
      remove();
    } catch (OnceFsException leftBehind) {
      failed.addSuppressed(leftBehind);
    }
  }

  /** Deletes the file. Returns whether it is certain that it was not renamed, and never will be. */
  private boolean remove() throws OnceFsException {
    boolean certain = true;
    if (mayExist) {
      try {
        fs.delete(path, false);
      } catch (NotFound gone) {
        certain = !completing;
      }
      mayExist = false;
    }
    return certain;
  }

  private void requireNotInterrupted() throws InterruptedIOException {
    if (interrupted) {
      throw new InterruptedIOException("interrupted; nothing was written to " + target);
    }
  }

  /** Deletes the file as the process exits, and waits a few seconds at most. */
  void cleanUpAtExit() {
    CountDownLatch done = new CountDownLatch(1);
    Threads.start("remove-unfinished", () -> abort(done));
    try {
      if (!done.await(CLEANUP_SECONDS, TimeUnit.SECONDS)) {
        messages.accept("oncefs: " + leftBehind() + "; next: oncefs rm " + ShellQuote.of(path));
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void abort(CountDownLatch done) {
    interrupted = true;
    try {
      if (mayExist) {
        messages.accept(
            remove()
                ? "oncefs: interrupted; nothing was written to " + target
                : "oncefs: interrupted; "
                    + inDoubt()
                    + "; next: oncefs stat "
                    + ShellQuote.of(target));
      }
    } catch (OnceFsException failed) {
      messages.accept("oncefs: " + leftBehind() + ": " + failed.getMessage());
    } finally {
      done.countDown();
    }
  }

  private String inDoubt() {
    return "it is not known whether " + target + " was written";
  }

  private String leftBehind() {
    return completing
        ? inDoubt() + "; if it was not, " + path + " is left behind"
        : path + " is left behind";
  }

  /** Returns the parent directory of a path, with a trailing slash. */
  static String directory(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }
}
