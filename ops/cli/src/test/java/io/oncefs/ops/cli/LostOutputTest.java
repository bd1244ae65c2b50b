package io.oncefs.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.ops.cli.command.StandardOutput;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

/** Tests the exit code of a command whose output cannot be written. */
class LostOutputTest {

  private static int exit(String failure, String... line) {
    OutputStream broken =
        new OutputStream() {
          @Override
          public void write(int each) throws IOException {
            throw new IOException(failure);
          }
        };
    return Main.run(new StandardOutput(broken), line);
  }

  @Test
  void aResultThatCouldNotBeWrittenIsAFailure() {
    assertEquals(1, exit("No space left on device", "config", "print"));
    assertEquals(1, exit("Bad file descriptor", "version"));
  }

  @Test
  void aBrokenPipeExitsLikeSigpipe() {
    assertEquals(141, exit("Broken pipe", "config", "print"));
  }

  @Test
  void anEarlierFailureKeepsItsExitCode() {
    assertEquals(2, exit("Broken pipe", "appned"));
  }
}
