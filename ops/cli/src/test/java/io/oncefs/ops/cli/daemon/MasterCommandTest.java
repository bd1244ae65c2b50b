package io.oncefs.ops.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.HttpResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class MasterCommandTest {
  @TempDir private Path directory;

  private void write(String masters) throws IOException {
    Files.writeString(
        directory.resolve("oncefs.conf"),
        "oncefs.cluster = \"00000000-0000-0001-0000-000000000002\"\n"
            + "oncefs.masters = \""
            + masters
            + "\"\n");
  }

  private static @Nullable HttpResponse refusal(AdminGuard guard, String caller)
      throws IOException {
    return guard.refusal(List.of("Bearer none"), InetAddress.getByName(caller));
  }

  /** A new master's host is added to the file of the running masters, and then asks to join. */
  @Test
  void aHostThatWasAddedSinceItStartedMayChangeTheQuorum() throws Exception {
    write("127.0.0.1:9640,203.0.113.1:9640");
    MasterCommand command = new MasterCommand();
    new CommandLine(command)
        .parseArgs(
            "--config",
            directory.resolve("oncefs.conf").toString(),
            "-Doncefs.master.address=127.0.0.1:9640",
            "-Doncefs.master.dir=" + directory);
    AdminGuard guard = command.guard("");
    assertNull(refusal(guard, "203.0.113.1"));
    assertNotNull(refusal(guard, "203.0.113.2"));

    write("127.0.0.1:9640,203.0.113.2:9640");
    assertNull(refusal(guard, "203.0.113.2"));
    assertNotNull(refusal(guard, "203.0.113.1"));

    Files.writeString(directory.resolve("oncefs.conf"), "oncefs.of-a-later-version = 1");
    assertNull(refusal(guard, "203.0.113.2"));
    assertNotNull(refusal(guard, "203.0.113.1"));
  }
}
