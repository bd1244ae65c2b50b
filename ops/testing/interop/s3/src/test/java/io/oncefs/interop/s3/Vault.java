package io.oncefs.interop.s3;

import static org.awaitility.Awaitility.await;

import io.oncefs.interop.cluster.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Vault server on loopback, with TLS and a transit engine, and its keys in memory. */
final class Vault implements AutoCloseable {
  static final String ROOT_TOKEN = "only-for-tests";

  private final Path directory;
  private final int port;
  private final Process server;

  Vault(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      this.port = free.getLocalPort();
    }
    this.server =
        command(
                "server",
                "-dev-tls",
                "-dev-tls-cert-dir=" + directory,
                "-dev-no-store-token",
                "-dev-root-token-id=" + ROOT_TOKEN,
                "-dev-listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> run("secrets", "enable", "transit") != null);
  }

  String address() {
    return "https://127.0.0.1:" + port;
  }

  Path caFile() {
    return directory.resolve("vault-ca.pem");
  }

  /** Takes the program from the PATH, or from where .ci/full installs it. */
  private ProcessBuilder command(String... arguments) {
    ProcessBuilder command =
        new ProcessBuilder(
            "bash",
            "-c",
            "PATH=$PATH:${XDG_CACHE_HOME:-$HOME/.cache}/oncefs/vault/bin exec vault \"$@\"",
            "vault");
    command.command().addAll(List.of(arguments));
    command
        .environment()
        .putAll(
            Map.of(
                "VAULT_ADDR",
                address(),
                "VAULT_CACERT",
                caFile().toString(),
                "VAULT_TOKEN",
                ROOT_TOKEN));
    return command;
  }

  String run(String... arguments) throws IOException, InterruptedException {
    return Processes.run(command(arguments), Duration.ofMinutes(1)).strip();
  }

  /** Returns a new token with this policy. */
  String tokenFor(String policy, String... options) throws IOException, InterruptedException {
    run(
        "policy",
        "write",
        "oncefs",
        Files.writeString(directory.resolve("policy.hcl"), policy).toString());
    return run(
        Stream.concat(
                Stream.of("token", "create", "-policy=oncefs", "-field=token"), Stream.of(options))
            .toArray(String[]::new));
  }

  void signal(String name) throws IOException, InterruptedException {
    Processes.run(
        new ProcessBuilder("kill", "-" + name, String.valueOf(server.pid())),
        Duration.ofMinutes(1));
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
