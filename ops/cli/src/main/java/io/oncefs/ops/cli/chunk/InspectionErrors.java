package io.oncefs.ops.cli.chunk;

import io.oncefs.client.core.Failure;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.ChunkInspector;

/** Maps a failed chunk inspection to an exit code and a suggested command. */
final class InspectionErrors {
  private InspectionErrors() {}

  static CommandFailure failed(ChunkInspector.Failed failed) {
    ExitCode code =
        failed.failure().kind() == Failure.Kind.NOT_FOUND
            ? ExitCode.NOT_FOUND
            : failed.failure().kind() == Failure.Kind.UNAVAILABLE
                ? ExitCode.UNAVAILABLE
                : ExitCode.FAILED;
    return new CommandFailure(
        code,
        String.valueOf(failed.getMessage()),
        code == ExitCode.UNAVAILABLE ? "oncefs raft status" : null,
        failed);
  }
}
