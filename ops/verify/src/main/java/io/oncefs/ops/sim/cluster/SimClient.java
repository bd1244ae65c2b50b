package io.oncefs.ops.sim.cluster;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.common.Checks;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.FaultHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A process that appends and reads. It has no disk: a restart forgets everything. */
public final class SimClient extends SimNode {
  private static final long SECOND = 1_000_000_000L;

  /** The request timeout of every simulated client. */
  public static final long REQUEST_NANOS = 30 * SECOND;

  /** So little that readers find none left. */
  private static final long AHEAD_BYTES = 1L << 20;

  /** Less patient than in production, so that runs reach deadlines too. */
  public static final WriterSettings TERMS = WriterSettings.DEFAULT.withDelivery(30 * SECOND);

  private final List<String> masters;
  private final Runnable onStart;
  private @Nullable ClusterSession session;
  private @Nullable ChunkCalls chunkCalls;
  private @Nullable MasterCalls masterCalls;

  SimClient(
      SimNetwork network,
      String address,
      FaultHandler faults,
      List<String> masters,
      Runnable onStart) {
    super(network, address, 1, faults);
    this.masters = masters;
    this.onStart = onStart;
  }

  public ClusterSession session() {
    ClusterSession current = session;
    Checks.invariant(current != null, "%s is not running", address);
    return current;
  }

  /** For talking to chunkservers past the session. */
  public ChunkCalls chunkCalls() {
    ChunkCalls current = chunkCalls;
    Checks.invariant(current != null, "%s is not running", address);
    return current;
  }

  /** For talking to one master past the session. */
  public MasterCalls masterCalls() {
    MasterCalls current = masterCalls;
    Checks.invariant(current != null, "%s is not running", address);
    return current;
  }

  @Override
  void boot(SimProcess started) {
    ChunkCalls calls = network.chunkCalls(started);
    chunkCalls = calls;
    masterCalls = network.masterCalls(started);
    SessionSettings settings =
        new SessionSettings(REQUEST_NANOS, 2 * SECOND, 2 * SECOND, AHEAD_BYTES, TERMS);
    session =
        new ClusterSession(
            started.host(), calls, masterCalls, masters, settings, SessionEvents.NONE);
    network.scheduler.after(0, onStart);
  }

  @Override
  void crash() {
    session = null;
    chunkCalls = null;
    masterCalls = null;
  }
}
