package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FileUpload;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Runs an atomic put, and discards it if the process is asked to stop. Only {@code kill -9} leaves
 * a temporary file behind, and {@link AbandonedUploads} reports it once it is a day old.
 */
public final class TemporaryUpload {
  /** The prefix of the temporary names. */
  public static final String PREFIX = ".put-";

  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "[0-9a-f]{16}");
  private static final long CLEANUP_SECONDS = 5;

  private final FileUpload upload;
  private final String target;
  private final Consumer<String> messages;

  /** Whether the file may have been published, whatever the reply was. */
  private volatile boolean publishing;

  /** Whether the command reports the outcome itself. */
  private volatile boolean ended;

  private volatile boolean interrupted;

  /**
   * @param messages receives the outcome if the process is asked to stop
   */
  public TemporaryUpload(FileUpload upload, String target, Consumer<String> messages) {
    this.upload = upload;
    this.target = target;
    this.messages = messages;
  }

  /** Whether this is the name of a temporary file of any upload or copy. */
  public static boolean isTemporary(String name) {
    return NAME.matcher(name).matches();
  }

  /** Uploads a stream, and returns the published file. */
  public FileInfo put(InputStream content) throws IOException {
    Threads.atExit("goodbye-put", this::cleanUpAtExit);
    try (upload) {
      upload.write(content);
      return publish();
    } catch (IOException failed) {
      if (interrupted && !publishing) {
        throw new InterruptedIOException("interrupted; nothing was written to " + target);
      }
      throw failed;
    } finally {
      ended = true;
    }
  }

  private synchronized FileInfo publish() throws IOException {
    publishing = !interrupted;
    FileInfo published = upload.publish();
    ended = true;
    return published;
  }

  /** Discards the upload as the process exits, and waits a few seconds at most. */
  void cleanUpAtExit() {
    CountDownLatch done = new CountDownLatch(1);
    Threads.start("remove-unfinished", () -> abort(done));
    try {
      if (!done.await(CLEANUP_SECONDS, TimeUnit.SECONDS)) {
        messages.accept(
            "oncefs: "
                + leftBehind()
                + "; next: oncefs "
                + (publishing
                    ? "stat " + ShellQuote.of(target)
                    : "rm " + ShellQuote.of(upload.temporaryPath())));
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void abort(CountDownLatch done) {
    try {
      if (!ended) {
        interrupted = true;
        upload.close();
        messages.accept(
            publishing
                ? "oncefs: interrupted; "
                    + inDoubt()
                    + "; next: oncefs stat "
                    + ShellQuote.of(target)
                : "oncefs: interrupted; nothing was written to " + target);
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
    String leftBehind = upload.temporaryPath() + " may be left behind";
    return publishing ? inDoubt() + "; if it was not, " + leftBehind : leftBehind;
  }

  /** Returns the parent directory of a path, with a trailing slash. */
  static String directory(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }
}
