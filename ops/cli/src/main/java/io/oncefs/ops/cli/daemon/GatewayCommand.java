package io.oncefs.ops.cli.daemon;

import io.oncefs.common.config.MasterList;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShutdownSignal;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.config.FileConfig;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.Gateway;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gateway}: runs an S3 gateway in the foreground. */
@Command(
    name = "gateway",
    description =
        "Runs a gateway for S3 and streams in the foreground. It keeps no state, so several can"
            + " serve one cluster. Until you create the first access key, it listens only on"
            + " loopback. On a plaintext cluster it then also accepts unsigned requests.",
    footer = "oncefs gateway -Doncefs.gateway.address=127.0.0.1:9600")
public final class GatewayCommand implements Callable<Integer> {
  @Mixin private ConfigOptions configuration = new ConfigOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Option(
      names = {"-m", "--masters"},
      paramLabel = "HOST:PORT,...",
      description = "The masters' addresses. Default: oncefs.masters.")
  private @Nullable String masters;

  @Override
  public Integer call() throws Exception {
    Settings settings =
        configuration.load(
            Section.GATEWAY, masters == null ? Map.of() : Map.of(FileConfig.MASTERS, masters));
    Gateway.Provider provider =
        Gateway.provider()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.FAILED, "lib/gateway is missing: unpack the distribution again"));
    settings.requireProtection("gateway", settings.gateway().address().toString());
    settings.startLogging();
    settings.useClientSettings();
    List<String> masterAddresses = MasterList.parse(settings.masters());
    AdminGuard guard =
        new AdminGuard(
                settings.adminToken(),
                caller ->
                    masterAddresses.stream().anyMatch(each -> Quorum.resolvesTo(each, caller)))
            .answeringTo(settings.adminHosts());
    CountDownLatch cleanedUp = new CountDownLatch(1);
    try (Gateway gateway = provider.start(settings.gateway(), settings.render(), guard)) {
      options.say(
          "gateway on "
              + gateway.endpoint()
              + ", streams on "
              + gateway.streamsEndpoint()
              + ", admin port "
              + gateway.httpAddress());
      ShutdownSignal.awaitOr(new CompletableFuture<>(), cleanedUp);
    } finally {
      cleanedUp.countDown();
    }
    return 0;
  }
}
