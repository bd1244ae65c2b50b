package io.oncefs.client.consume.input;

import io.oncefs.client.consume.ReadSettings;
import io.oncefs.client.consume.Skip;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.Id128;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import io.oncefs.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What all parts of one reader share.
 *
 * @param cluster see {@code Position.Key}
 * @param user the name under which the cluster has authenticated this client; empty if it has not
 * @param onSkip is told of each skip. It runs on any thread, and must not block.
 * @param bytesMax about how much memory a cursor or a listing may take
 */
public record InputContext(
    ClusterSession session,
    Clock clock,
    long cluster,
    String user,
    ReadSettings settings,
    Consumer<Skip> onSkip,
    long bytesMax) {

  /** Identifies the cluster. */
  public static CompletableFuture<InputContext> open(
      ClusterSession session, Clock clock, ReadSettings settings, Consumer<Skip> onSkip) {
    return session
        .ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class)
        .thenApply(caller -> caller.method().equals("none") ? "" : caller.principal())
        .thenCompose(user ->
            session
                .ask(new MasterRequest.Identify(), MasterReply.Identity.class)
                .thenApply(master ->
                    new InputContext(
                        session,
                        clock,
                        hash(master.cluster().id()),
                        user,
                        settings,
                        onSkip,
                        Long.MAX_VALUE)));
  }

  private static long hash(Id128 id) {
    return id.high() * 31 + id.low();
  }

  public boolean secure() {
    return !user.isEmpty();
  }

  public InputContext with(ReadSettings newSettings, Consumer<Skip> newOnSkip) {
    return new InputContext(session, clock, cluster, user, newSettings, newOnSkip, bytesMax);
  }

  /** Returns this context for a process that must not run out of memory, whatever users store. */
  public InputContext limitedTo(long bytes) {
    return new InputContext(session, clock, cluster, user, settings, onSkip, bytes);
  }

  public InputRules rules(String input, boolean assigned, String lossRemedy) {
    return new InputRules(
        new InputPath(input, settings.filter()), settings, cluster, assigned, lossRemedy);
  }

  public CompletableFuture<FileStatus> stat(String path) {
    return session
        .ask(new MasterRequest.Stat(path), MasterReply.Status.class)
        .thenApply(MasterReply.Status::status);
  }

  public CompletableFuture<Optional<FileStatus>> find(String path) {
    return Steps.unless(InputPath.ABSENT, stat(path));
  }

  public CompletableFuture<Permission> permissionOf(String path) {
    return session
        .ask(new MasterRequest.GetPermission(path), MasterReply.Permissions.class)
        .thenApply(MasterReply.Permissions::permission);
  }

  /** Creates a file with its parents, unless it exists. */
  public CompletableFuture<FileStatus> create(String path, FileOptions options) {
    return change(id -> new MasterRequest.CreateFile(id, path, options, true, false));
  }

  public CompletableFuture<FileStatus> change(Function<RequestId, MasterRequest.Change> change) {
    return session.change(change, MasterReply.Status.class).thenApply(MasterReply.Status::status);
  }
}
