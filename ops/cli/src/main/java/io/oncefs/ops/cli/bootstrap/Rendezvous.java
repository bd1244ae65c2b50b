package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.Page;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply.Identity;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets the hosts of a new quorum agree before any master runs. Each host serves the cluster id of
 * its directories on its masters' future HTTP ports. The first master's host chooses the id at
 * random, so a recreated quorum is a new cluster, which the old chunkservers cannot join.
 */
final class Rendezvous implements AutoCloseable {
  private static final String PATH = "/bootstrap";

  private final BootstrapRequest request;
  private final ClusterId cluster;
  private final List<AdminServer> servers = new ArrayList<>();
  private final AdminClient admin;
  private final MasterProbe masters;
  private final Set<String> formatted = new HashSet<>();
  private @Nullable String conflict;
  private @Nullable EarlierQuorum earlier;

  private Rendezvous(BootstrapRequest request, ClusterId cluster, MasterProbe masters) {
    this.request = request;
    this.cluster = cluster;
    this.masters = masters;
    this.admin = new AdminClient(masters.credentials());
  }

  /** Starts to announce that the directories of these masters are formatted. */
  static Rendezvous open(
      BootstrapRequest request, ClusterId cluster, List<String> localMasters, MasterProbe masters)
      throws IOException {
    Rendezvous rendezvous = new Rendezvous(request, cluster, masters);
    String text = request.digest() + " " + cluster;
    Map<String, Page> pages = Map.of(PATH, query -> HttpResponse.text(200, text));
    Authenticator authenticator =
        new Authenticator(
            Credentials.forServer(masters.credentials().settings(), CallContext.Role.MASTER));
    for (String each : localMasters) {
      int port = Quorum.port(MasterPorts.http(each));
      rendezvous.servers.add(
          AdminServer.start(
              Quorum.host(each),
              port,
              pages,
              Map.of(),
              new AdminGuard("", caller -> false),
              authenticator));
    }
    return rendezvous;
  }

  /** Returns the cluster id for which another host has formatted its directories, if any. */
  static Optional<ClusterId> chosen(
      BootstrapRequest request, List<String> others, Credentials credentials)
      throws InterruptedException {
    AdminClient admin = new AdminClient(credentials);
    for (String each : others) {
      Optional<ClusterId> found = cluster(admin, request, each);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Returns the masters that are not yet known to be formatted. */
  List<String> missing(List<String> others) throws InterruptedException {
    for (String each : others) {
      if (!formatted.contains(each) && isFormatted(each)) {
        formatted.add(each);
      }
    }
    return others.stream().filter(each -> !formatted.contains(each)).toList();
  }

  /** Returns whether another host belongs to a different cluster, so that waiting is pointless. */
  boolean hasConflict() {
    return conflict != null || earlier != null;
  }

  /** Returns the quorum of a different cluster that another host is running, if any. */
  Optional<EarlierQuorum> earlier() {
    return Optional.ofNullable(earlier);
  }

  /**
   * Checks that all hosts have formatted their directories for the same cluster.
   *
   * @throws CommandFailure if an interrupted run has left them with different cluster ids
   */
  void requireAgreement() throws CommandFailure {
    if (conflict != null) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "the directories here were formatted for cluster "
              + cluster
              + ", but those of "
              + conflict
              + "; no master has run in either",
          "empty the master directories on one of the two hosts, then repeat this command on both");
    }
  }

  /** Returns whether the master's host announces this cluster, or the master already runs in it. */
  private boolean isFormatted(String master) throws InterruptedException {
    Optional<ClusterId> theirs = cluster(admin, request, master);
    if (theirs.isPresent() && !theirs.get().equals(cluster)) {
      conflict = master + " for cluster " + theirs.get();
      return false;
    }
    return theirs.isPresent() || isRunning(master);
  }

  private boolean isRunning(String master) throws InterruptedException {
    Optional<ClusterId> running = masters.identify(master).map(Identity::cluster);
    if (running.isPresent() && !running.get().equals(cluster)) {
      earlier = EarlierQuorum.running(master, running.get());
      return false;
    }
    return running.isPresent();
  }

  private static Optional<ClusterId> cluster(
      AdminClient admin, BootstrapRequest request, String master) throws InterruptedException {
    try {
      AdminClient.Reply reply = admin.get(MasterPorts.http(master), PATH);
      String prefix = request.digest() + " ";
      return reply.status() == 200 && reply.body().startsWith(prefix)
          ? Optional.of(ClusterId.parse(reply.body().substring(prefix.length())))
          : Optional.empty();
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    servers.forEach(AdminServer::close);
  }
}
