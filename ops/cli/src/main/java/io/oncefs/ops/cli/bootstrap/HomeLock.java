package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.DeploymentHome;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one command at a time start or stop the servers of a deployment directory. Otherwise a
 * command could mistake another command's work in progress for an interrupted run.
 */
final class HomeLock {
  private HomeLock() {}

  static <T> T withLock(DeploymentHome home, Callable<T> work) throws Exception {
    home.prepare();
    try (FileChannel file =
            FileChannel.open(home.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = file.tryLock()) {
      if (lock == null) {
        throw busy(home, null);
      }
      return work.call();
    } catch (OverlappingFileLockException heldByThisProcess) {
      throw busy(home, heldByThisProcess);
    }
  }

  private static CommandFailure busy(DeploymentHome home, @Nullable Exception cause) {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        "another command is starting or stopping servers in " + home.directory(),
        "repeat this command when the other one has finished",
        cause);
  }
}
