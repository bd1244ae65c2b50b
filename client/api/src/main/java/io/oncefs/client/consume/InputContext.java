package io.oncefs.client.consume;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Id128;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What all parts of one reader share.
 *
 * @param cluster see {@link Position.Key#cluster}
 * @param secure whether the cluster authenticates this client
 * @param onSkip is told of each loss that the settings allow to skip, possibly by several threads
 * @param bytesMax about how much memory a cursor or a listing may take
 */
public record InputContext(
    ClusterSession session,
    Clock clock,
    long cluster,
    boolean secure,
    ReadSettings settings,
    Consumer<String> onSkip,
    long bytesMax) {

  /** Identifies the cluster. Fails below feature level 9, which would hide truncations. */
  public static CompletableFuture<InputContext> open(
      ClusterSession session, Clock clock, ReadSettings settings, Consumer<String> onSkip) {
    return session
        .ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class)
        .thenCompose(
            caller ->
                caller.featureLevel() < FeatureLevel.V9.number()
                    ? Steps.fail(
                        Failure.Kind.UPGRADE_REQUIRED,
                        "consumers need feature level 9; upgrade all servers, and run `oncefs"
                            + " feature-level raise`")
                    : session
                        .ask(new MasterRequest.Identify(), MasterReply.Identity.class)
                        .thenApply(
                            master ->
                                new InputContext(
                                    session,
                                    clock,
                                    hash(master.cluster().id()),
                                    !caller.method().equals("none"),
                                    settings,
                                    onSkip,
                                    Long.MAX_VALUE)));
  }

  private static long hash(Id128 id) {
    return id.high() * 31 + id.low();
  }

  InputContext with(ReadSettings newSettings, Consumer<String> newOnSkip) {
    return new InputContext(session, clock, cluster, secure, newSettings, newOnSkip, bytesMax);
  }

  /** Returns this context for a process that must not run out of memory, whatever users store. */
  public InputContext limitedTo(long bytes) {
    return new InputContext(session, clock, cluster, secure, settings, onSkip, bytes);
  }
}
