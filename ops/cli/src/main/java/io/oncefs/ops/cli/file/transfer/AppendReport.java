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
import java.util.concurrent.CompletableFuture;

/** Prints what became of each append, and counts it for who would begin again. */
public final class AppendReport {
  private final RowPrinter rows;
  private long made;
  private long inDoubt;
  private long truncated;

  public AppendReport(RowPrinter rows) {
    this.rows = rows;
  }

  /**
   * Prints the outcomes of all that is sent; nothing more is sent once they cannot be printed.
   *
   * @throws IOException the first failure; what was sent before it came has an outcome too, each of
   *     its own, and is printed: who does not hear of one that is on record would append it again
   * @throws CommandFailure likewise
   */
  public void printAll(AppendFeed feed) throws IOException, CommandFailure {
    try {
      CompletableFuture<AppendResult> each = feed.next(rows::flush);
      while (each != null) {
        print(each);
        rows.requireWritten();
        each = feed.next(rows::flush);
      }
    } catch (IOException | CommandFailure cut) {
      for (CompletableFuture<AppendResult> each : feed.end()) {
        try {
          print(each);
        } catch (IOException failed) {
          cut.addSuppressed(failed);
        }
      }
      throw cut;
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
      AppendResult result = Futures.of(outcome);
      made++;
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
   * What to say of a failure if the appends had no sequences of their own: then the command run
   * again makes all of them once more.
   */
  public CommandFailure notRepeatable(Exception cut, String path) {
    CommandFailure known = FailureMapper.of(cut);
    if (made + inDoubt == 0) {
      return known;
    }
    // To try again is what a script must not do now.
    ExitCode code = known.code() == ExitCode.UNAVAILABLE ? ExitCode.FAILED : known.code();
    return new CommandFailure(
        inDoubt > 0 ? ExitCode.OUTCOME_UNKNOWN : code,
        known.getMessage()
            + "; appends committed: "
            + made
            + (inDoubt > 0 ? ", with unknown outcome: " + inDoubt : "")
            + "; without --sequence, repeating the command appends them again",
        "oncefs tail " + ShellQuote.of(path),
        cut);
  }
}
