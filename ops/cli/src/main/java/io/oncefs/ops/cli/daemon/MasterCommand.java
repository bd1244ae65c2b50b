package io.oncefs.ops.cli.daemon;

import io.oncefs.ops.browse.BrowsePages;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShutdownSignal;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.daemon.ProcessShares;
import io.oncefs.ops.daemon.RunningMaster;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.runtime.real.HaltOnFault;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code master}: runs a master in the foreground. */
@Command(
    name = "master",
    description =
        "Runs a master in the foreground. Requires oncefs.cluster, oncefs.masters,"
            + " oncefs.master.address and oncefs.master.dir.")
public final class MasterCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(MasterCommand.class);

  @Mixin private ConfigOptions configuration = new ConfigOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  /** The masters' addresses, as last read from the configuration. */
  private List<String> masters = List.of();

  private boolean unreadable;

  @Override
  public Integer call() throws Exception {
    Settings settings = configuration.load(Section.MASTER);
    settings.requireProtection("master", settings.master().address());
    settings.startLogging();
    ProcessShares.divide(settings.daemon(), 1);
    masters = settings.master().masters();
    CountDownLatch cleanedUp = new CountDownLatch(1);
    try (RunningMaster master =
        RunningMaster.start(
            settings.master(),
            settings.daemon().archive().forMaster(settings.master().cluster()),
            settings.render(),
            this::currentMasters,
            guard(settings.adminToken()).answeringTo(settings.adminHosts()),
            BrowsePages::addTo,
            new HaltOnFault())) {
      options.say(
          "master "
              + master.id()
              + " of cluster "
              + master.clusterId()
              + " on "
              + master.address()
              + (master.authenticator().credentials().connectsWithTls()
                  ? ", https://"
                  : ", http://")
              + master.httpAddress()
              + "/");
      ShutdownSignal.awaitOr(new CompletableFuture<>(), cleanedUp);
      master.handOver();
    } finally {
      cleanedUp.countDown();
    }
    return 0;
  }

  /** Returns a guard that requires the token or, if none is set, a caller on a master's host. */
  AdminGuard guard(String token) {
    return new AdminGuard(token, this::isMasterHost);
  }

  private boolean isMasterHost(InetAddress caller) {
    return currentMasters().stream().anyMatch(each -> Quorum.resolvesTo(each, caller));
  }

  /**
   * Reloads the configuration, because masters are added to it and removed from it while the others
   * are running. Uses the previous list while the configuration is unreadable.
   */
  private synchronized List<String> currentMasters() {
    try {
      masters = configuration.load(Section.MASTER).master().masters();
      unreadable = false;
    } catch (CommandFailure | IllegalArgumentException invalid) {
      if (!unreadable) {
        LOG.warn("using the previous list of masters: {}", invalid.getMessage());
      }
      unreadable = true;
    }
    return masters;
  }
}
