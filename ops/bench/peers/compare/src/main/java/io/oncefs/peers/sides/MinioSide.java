package io.oncefs.peers.sides;

import io.oncefs.peers.worker.Ports;
import io.oncefs.peers.worker.Servers;
import io.oncefs.peers.worker.Side;
import io.oncefs.peers.worker.Work;
import io.oncefs.peers.worker.Worker;
import io.oncefs.peers.worker.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * MinIO as one process with four drives, which are directories on one disk. It stores two data and
 * two parity shards.
 */
public final class MinioSide implements Side {
  private static final String USER = "bench";

  private final Servers servers;
  private final String program;
  private @Nullable S3Objects objects;

  private MinioSide(Path directory, String program) {
    this.servers = new Servers(directory);
    this.program = program;
  }

  /** Takes the data directory and the MinIO program. */
  public static void main(String[] args) {
    Worker.serve(new MinioSide(Path.of(args[0]), args[1]));
  }

  @Override
  public void start() throws Exception {
    int port = Ports.take(1);
    String secret = UUID.randomUUID().toString();
    ProcessBuilder command =
        new ProcessBuilder(
            program,
            "server",
            "--quiet",
            "--certs-dir",
            "certs",
            "--address",
            "127.0.0.1:" + port,
            "./drive{1...4}");
    // MINIO_CI_CD allows drives on the root disk.
    command
        .environment()
        .putAll(
            Map.of(
                "MINIO_CI_CD",
                "1",
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off",
                "MINIO_ROOT_USER",
                USER,
                "MINIO_ROOT_PASSWORD",
                secret));
    servers.start("minio", command);
    objects = S3Objects.connect(servers, port, USER, secret);
  }

  @Override
  public Workload open(Work work) throws IOException {
    return Objects.requireNonNull(objects).open(work, () -> {});
  }

  @Override
  public Map<String, Long> servers() {
    return servers.pids();
  }

  @Override
  public void stop() {
    servers.stop();
  }
}
