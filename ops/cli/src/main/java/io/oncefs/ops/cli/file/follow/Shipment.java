package io.oncefs.ops.cli.file.follow;

import io.oncefs.client.AppenderStopped;
import io.oncefs.client.DeadlineExceeded;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.Unavailable;
import io.oncefs.runtime.real.Threads;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where and how the logs of one {@code append --follow} are shipped.
 *
 * @param path the file that receives the lines
 * @param writer the writer's name; null for one that is derived from this host and a log's path
 * @param once whether to end at the end of the logs, instead of waiting for more
 * @param clock the time in milliseconds, as the file system has it
 * @param progress receives remarks on normal operation
 * @param warnings receives remarks on problems
 */
public record Shipment(
    OnceFs fs,
    String path,
    @Nullable String writer,
    CopyMode mode,
    boolean once,
    LongSupplier clock,
    Consumer<String> progress,
    Consumer<String> warnings) {
  /** The pause between two polls, and between two attempts to reach the cluster. */
  static final Duration POLL = Duration.ofMillis(200);

  /**
   * Returns after a pause if the failure may pass and the command is to wait, and otherwise throws
   * it.
   */
  void awaitRetry(OnceFsException failed) throws OnceFsException, InterruptedException {
    boolean temporary =
        failed instanceof Unavailable
            || failed instanceof OutcomeUnknown
            || failed instanceof AppenderStopped
            || failed instanceof DeadlineExceeded;
    if (once || !temporary) {
      throw failed;
    }
    warnings.accept("trying again: " + failed.getMessage());
    Threads.pause(POLL);
  }
}
