package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.SessionEvents;
import io.oncefs.common.config.MasterList;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.GrpcChunkCalls;
import io.oncefs.wire.GrpcMasterCalls;
import io.oncefs.wire.Network;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Says how to talk to a cluster, then connects. What is not said comes from reference.conf. */
public final class OnceFsBuilder {
  private final List<String> masters;
  private ClientConfig config = ClientConfig.load();
  private ClientEvents events = ClientEvents.NONE;

  OnceFsBuilder(String masters) {
    this.masters =
        MasterList.parse(Objects.requireNonNull(masters, "masters")).stream()
            .map(MasterList::withPort)
            .toList();
  }

  /**
   * Overall deadline of everything but appends, retries included. At most 10 minutes: so long the
   * masters surely know a change that is repeated.
   */
  public OnceFsBuilder requestTimeout(Duration timeout) {
    config = config.withRequestTimeout(timeout);
    return this;
  }

  /** What appenders begin with; see {@link AppenderBuilder#deliveryTimeout}. */
  public OnceFsBuilder deliveryTimeout(Duration timeout) {
    config = config.withAppender(config.appender().withDeliveryTimeout(timeout));
    return this;
  }

  /** What appenders begin with; see {@link AppenderBuilder#maxUnacked}. */
  public OnceFsBuilder maxUnacked(long bytes) {
    config = config.withAppender(config.appender().withMaxUnacked(bytes));
    return this;
  }

  /** What appenders begin with; see {@link AppenderBuilder#maxBlock}. */
  public OnceFsBuilder maxBlock(Duration duration) {
    config = config.withAppender(config.appender().withMaxBlock(duration));
    return this;
  }

  /** Hears of what the client goes through. */
  public OnceFsBuilder events(ClientEvents listener) {
    this.events = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Starts the client. Nobody is asked yet: a cluster that cannot be reached shows in the first
   * call.
   */
  public OnceFs connect() {
    BrokenClient broken = new BrokenClient();
    RealHost host = RealHost.suspendProof(broken);
    Network network = Network.open(host);
    GrpcChunkCalls chunkCalls = new GrpcChunkCalls(network);
    GrpcMasterCalls masterCalls = new GrpcMasterCalls(network);
    SessionEvents heard = new EventsOfSession(events);
    ClusterSession session =
        new ClusterSession(host, chunkCalls, masterCalls, masters, config.session(), heard);
    broken.closes(session);
    ShortWaits waits =
        config.polls() ? new ShortWaits.Awake(host.clock(), network::alert) : ShortWaits.ASLEEP;
    return new OnceFs(host, session, waits, config, List.of(chunkCalls, masterCalls, network));
  }
}
