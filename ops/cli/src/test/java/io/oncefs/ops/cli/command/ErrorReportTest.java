package io.oncefs.ops.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

class ErrorReportTest {

  /** Options that use the default masters unless {@code --given} is set. */
  static final class FakeOptions implements MastersOrigin {
    @Option(names = "--given")
    private boolean given;

    @Override
    public boolean isDefault() {
      return !given;
    }
  }

  /** A command that fails because no master answers. */
  @Command(name = "unreachable")
  static final class UnreachableCommand implements Callable<Integer> {
    @Mixin private FakeOptions masters = new FakeOptions();

    @Override
    public Integer call() throws CommandFailure {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE, "default: " + masters.isDefault(), FailureMapper.NO_MASTER_HINT);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void mentionsTheDefaultMastersOnlyIfTheyWereUsed(boolean isDefault) {
    StringWriter err = new StringWriter();
    int exit =
        new CommandLine(new UnreachableCommand())
            .setExecutionExceptionHandler(new ErrorReport())
            .setErr(new PrintWriter(err))
            .execute(isDefault ? new String[0] : new String[] {"--given"});
    assertEquals(ExitCode.UNAVAILABLE.number(), exit);
    assertEquals(isDefault, err.toString().contains("bootstrap-quorum --local 3"), err.toString());
    assertEquals(isDefault, err.toString().contains("ONCEFS_CONFIG is unset"), err.toString());
  }
}
