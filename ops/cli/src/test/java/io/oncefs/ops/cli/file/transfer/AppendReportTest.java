package io.oncefs.ops.cli.file.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.Unavailable;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ErrorReport;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.command.Output.Format;
import io.oncefs.ops.cli.command.StandardOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

@Timeout(60)
class AppendReportTest {
  private static final CompletableFuture<AppendResult> COMMITTED =
      CompletableFuture.completedFuture(new AppendResult(0, 1, 1, false, false));

  /** Returns the failure reported for appends without sequence numbers that had these outcomes. */
  private static CommandFailure failureAfter(List<CompletableFuture<AppendResult>> outcomes) {
    Iterator<CompletableFuture<AppendResult>> next = outcomes.iterator();
    AppendFeed feed =
        AppendFeed.start(() -> next.hasNext() ? new byte[1] : null, each -> next.next());
    Output output = new Output(Format.plain, new PrintWriter(new StringWriter()));
    AppendReport report = new AppendReport(output.rows("sequence"));
    IOException cause = assertThrows(IOException.class, () -> report.printAll(feed));
    return report.notRepeatable(cause, "/f");
  }

  private static CompletableFuture<AppendResult> failed(OnceFsException failure) {
    return CompletableFuture.failedFuture(failure);
  }

  private static void assertFailure(ExitCode code, String words, CommandFailure failure) {
    assertEquals(code, failure.code());
    assertTrue(String.valueOf(failure.getMessage()).contains(words), failure.getMessage());
  }

  @Test
  void isRetriableOnlyIfNothingWasAppended() {
    CompletableFuture<AppendResult> unavailable = failed(new Unavailable("nobody there"));
    assertEquals(ExitCode.UNAVAILABLE, failureAfter(List.of(unavailable)).code());
    CommandFailure second = failureAfter(List.of(COMMITTED, unavailable));
    assertFailure(ExitCode.FAILED, "committed: 1; without --sequence", second);
    assertEquals("oncefs tail /f", second.next());
  }

  @Test
  void countsUnknownOutcomes() {
    CompletableFuture<AppendResult> unknown = failed(new OutcomeUnknown("no answer", "w", 2));
    assertFailure(
        ExitCode.OUTCOME_UNKNOWN,
        "committed: 1, with unknown outcome: 1;",
        failureAfter(List.of(COMMITTED, unknown)));
  }

  @ParameterizedTest
  @CsvSource({"No space left on device,1", "Broken pipe,141"})
  void stopsSendingAndCountsTheAppendsWhenTheOutputFails(String message, int exit) {
    OutputStream broken =
        new OutputStream() {
          @Override
          public void write(int each) throws IOException {
            throw new IOException(message);
          }
        };
    AtomicInteger sent = new AtomicInteger();
    int input = 50_000;
    AppendFeed feed =
        AppendFeed.start(
            () -> sent.get() < input ? new byte[1] : null,
            each -> {
              sent.incrementAndGet();
              return COMMITTED;
            });
    Output output = new Output(Format.plain, new StandardOutput(broken).printer());
    AppendReport report = new AppendReport(output.rows("sequence"));
    IOException cause = assertThrows(IOException.class, () -> report.printAll(feed));
    assertTrue(sent.get() < input);

    StringWriter err = new StringWriter();
    CommandLine line = new CommandLine(CommandSpec.create()).setErr(new PrintWriter(err));
    assertEquals(exit, new ErrorReport().report(report.notRepeatable(cause, "/f"), line));
    assertTrue(err.toString().contains("committed: " + sent + "; without"), err.toString());
  }
}
