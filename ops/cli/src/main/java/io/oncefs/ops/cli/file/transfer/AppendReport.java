package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.AppendResult;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.FailureMapper;
import io.oncefs.ops.cli.command.Futures;
import io.oncefs.ops.cli.command.RowPrinter;
import io.oncefs.ops.cli.command.ShellQuote;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Prints the outcome of each append, and counts the outcomes to warn a user who might repeat the
 * command.
 */
public final class AppendReport {
  private final RowPrinter rows;
  private long committed;
  private long inDoubt;
  private long truncated;

  public AppendReport(RowPrinter rows) {
    this.rows = rows;
  }

  /**
   * Prints the outcome of every record. The first failure, also one of printing, stops the feed.
   * Records that were already sent are still printed, because a user who does not see a committed
   * record would append it again.
   *
   * @throws IOException the first failure
   * @throws CommandFailure if the input is invalid
   */
  public void printAll(AppendFeed feed) throws IOException, CommandFailure {
    try {
      CompletableFuture<AppendResult> each = feed.next(rows::flush);
      while (each != null) {
        print(each);
        rows.requireWritten();
        each = feed.next(rows::flush);
      }
    } catch (IOException | CommandFailure cause) {
      for (CompletableFuture<AppendResult> each : feed.stopSending()) {
        try {
          print(each);
        } catch (IOException failed) {
          cause.addSuppressed(failed);
        }
      }
      throw cause;
    }
  }

  /** Returns how many duplicates are no longer completely in the file. */
  public long truncated() {
    return truncated;
  }

  private void print(CompletableFuture<AppendResult> outcome) throws IOException {
    if (!outcome.isDone()) {
      rows.flush();
    }
    try {
      AppendResult result = Futures.await(outcome);
      committed++;
      truncated += result.truncated() ? 1 : 0;
      rows.row(result.sequence(), result.offset(), result.length(), result.duplicate());
    } catch (IOException failed) {
      if (failed instanceof OutcomeUnknown || !(failed instanceof OnceFsException)) {
        inDoubt++;
      }
      throw failed;
    }
  }

  /**
   * Describes a failure of appends without explicit sequence numbers, which repeating the command
   * would append again.
   */
  public CommandFailure notRepeatable(Exception cause, String path) {
    CommandFailure mapped = FailureMapper.of(cause, List.of(path));
    if (committed + inDoubt == 0) {
      return mapped;
    }
    // The exit code must not invite a script to retry.
    ExitCode code = mapped.code() == ExitCode.UNAVAILABLE ? ExitCode.FAILED : mapped.code();
    return new CommandFailure(
        inDoubt > 0 ? ExitCode.OUTCOME_UNKNOWN : code,
        mapped.getMessage()
            + "; appends committed: "
            + committed
            + (inDoubt > 0 ? ", with unknown outcome: " + inDoubt : "")
            + "; without --sequence, repeating the command appends them again",
        "oncefs tail " + ShellQuote.of(path),
        cause);
  }
}
