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
  /** What the names of such files begin with. */
  public static final String PREFIX = ".put-";

  private static final long GOODBYE_SECONDS = 5;

  private final OnceFs fs;
  private final String path;
  private final String target;
  private final Consumer<String> say;
  private boolean there;

  /** Whether the masters were asked to give it its name: they may have, whatever was heard. */
  private volatile boolean completing;

  private boolean interrupted;

  private TemporaryUpload(OnceFs fs, String path, String target, Consumer<String> say) {
    this.fs = fs;
    this.path = path;
    this.target = target;
    this.say = say;
  }

  /**
   * An empty file under a name nobody else uses, in the directory of what it is to become.
   *
   * @param say hears what became of it if the process is asked to end
   */
  public static TemporaryUpload create(
      OnceFs fs, String target, NewFile newFile, Consumer<String> say)
      throws OnceFsException, InterruptedIOException {
    long random = new RealHost(new HaltOnFault()).entropy().nextLong();
    String path = directory(target) + PREFIX + String.format(Locale.ROOT, "%016x", random);
    TemporaryUpload file = new TemporaryUpload(fs, path, target, say);
    Threads.atExit("goodbye-put", file::sayGoodbye);
    file.create(newFile);
    return file;
  }

  public String path() {
    return path;
  }

  private synchronized void create(NewFile newFile) throws OnceFsException, InterruptedIOException {
    requireGoingOn();
    List<FilePermissions> replaced = NewFile.permissionsAt(fs, target).stream().toList();
    there = true;
    try {
      newFile.create(fs, path, replaced);
    } catch (ReadOnly | QuotaExceeded | InvalidArgument | LimitExceeded | NotADirectory refused) {
      there = false;
      throw refused;
    }
  }

  /** Takes its name in one step, and the permissions of a file that it replaces. */
  public synchronized void complete(boolean replace)
      throws OnceFsException, InterruptedIOException {
    requireGoingOn();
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
    there = false;
  }

  /** Removes it, if it can, after a failure that matters more. */
  public synchronized void discard(Exception failed) {
    try {
      remove();
    } catch (OnceFsException leftBehind) {
      failed.addSuppressed(leftBehind);
    }
  }

  /** Whether it is certain that it did not take its name, and never will. */
  private boolean remove() throws OnceFsException {
    boolean certain = true;
    if (there) {
      try {
        fs.delete(path, false);
      } catch (NotFound gone) {
        certain = !completing;
      }
      there = false;
    }
    return certain;
  }

  private void requireGoingOn() throws InterruptedIOException {
    if (interrupted) {
      throw new InterruptedIOException("interrupted; nothing was written to " + target);
    }
  }

  /** The process ends; it waits for this, but not for ever. */
  void sayGoodbye() {
    CountDownLatch done = new CountDownLatch(1);
    Threads.start("remove-unfinished", () -> end(done));
    try {
      if (!done.await(GOODBYE_SECONDS, TimeUnit.SECONDS)) {
        say.accept("oncefs: " + leftBehind() + "; next: oncefs rm " + ShellQuote.of(path));
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void end(CountDownLatch done) {
    interrupted = true;
    try {
      if (there) {
        say.accept(
            remove()
                ? "oncefs: interrupted; nothing was written to " + target
                : "oncefs: interrupted; "
                    + inDoubt()
                    + "; next: oncefs stat "
                    + ShellQuote.of(target));
      }
    } catch (OnceFsException failed) {
      say.accept("oncefs: " + leftBehind() + ": " + failed.getMessage());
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

  /** With its slash. */
  static String directory(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }
}
