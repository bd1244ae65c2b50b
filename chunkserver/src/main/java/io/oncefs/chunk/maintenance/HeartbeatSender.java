package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.HeartbeatAnswer;
import io.oncefs.protocol.MasterRequest.Heartbeat;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends heartbeats to every master, so that a new leader already knows this server, and handles the
 * leader's replies.
 *
 * <p>While the disk hangs it sends none, so the masters treat the server as down. The process keeps
 * running, because many disks may hang briefly at once, and it returns with all its data when the
 * write completes.
 */
public final class HeartbeatSender {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** A longer write means that the disk hangs. Appends have moved to other servers by then. */
  private static final long HANGING_NANOS = 30_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

  private final EventLoop loop;
  private final Host host;
  private final Clock clock;
  private final MasterCalls calls;
  private final ChunkStore store;
  private final LongSupplier storingNanos;
  private final Lease lease;
  private final MembershipListener membership;
  private final Registration registration;
  private final SealApplier sealApplier;
  private final long periodNanos;
  private boolean hanging;

  /**
   * @param storingNanos returns how long the oldest disk write has been pending
   */
  public HeartbeatSender(
      EventLoop loop,
      Host host,
      MasterCalls calls,
      ChunkStore store,
      LongSupplier storingNanos,
      Lease lease,
      MembershipListener membership,
      Registration registration,
      SealApplier sealApplier,
      long periodNanos) {
    this.loop = loop;
    this.host = host;
    this.clock = host.clock();
    this.calls = calls;
    this.store = store;
    this.storingNanos = storingNanos;
    this.lease = lease;
    this.membership = membership;
    this.registration = registration;
    this.sealApplier = sealApplier;
    this.periodNanos = periodNanos;
  }

  /** Starts a separate heartbeat for each master, so that a slow one delays no other. */
  public void start(List<String> masters) {
    masters.forEach(each -> loop.execute(() -> beat(each)));
  }

  private void beat(String master) {
    long sent = clock.nanos();
    if (isDiskHanging()) {
      beatLater(master, sent);
      return;
    }
    Heartbeat heartbeat;
    try {
      ChunkStore.Usage usage = store.usage();
      heartbeat =
          new Heartbeat(
              store.cluster(),
              store.store(),
              store.generation(),
              usage.capacityBytes(),
              usage.freeBytes(),
              usage.chunks(),
              sealApplier.done());
    } catch (StoreFailed failed) {
      host.faults().fatal("cannot read the store's disk usage", failed);
      return;
    }
    calls.call(
        master,
        heartbeat,
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> onReply(master, sent, reply)),
            (failure, detail) -> loop.execute(() -> beatLater(master, sent))));
  }

  private boolean isDiskHanging() {
    long waited = storingNanos.getAsLong();
    if (hanging != waited > HANGING_NANOS) {
      hanging = !hanging;
      if (hanging) {
        LOG.error(
            "a disk write has been pending for {} s; heartbeats stop until it completes",
            TimeUnit.NANOSECONDS.toSeconds(waited));
      } else {
        LOG.warn("the disk write completed; heartbeats resume");
      }
    }
    return hanging;
  }

  private void beatLater(String master, long sentNanos) {
    long wait = Math.max(periodNanos / 10, sentNanos + periodNanos - clock.nanos());
    loop.after(wait, () -> beat(master));
  }

  private void onReply(String master, long sentNanos, MasterReply reply) {
    beatLater(master, sentNanos);
    if (reply instanceof MasterReply.Failed failed) {
      if (failed.code() == MasterReply.Failed.Code.WRONG_CLUSTER) {
        membership.rejected(failed.message());
      } else if (failed.code() == MasterReply.Failed.Code.STALE_GENERATION) {
        membership.outdated(failed.message());
      }
    } else if (reply instanceof HeartbeatAnswer answer) {
      lease.renew(sentNanos, answer.leaseMillis());
      registration.onHeartbeatReply(answer);
      membership.floor(answer.floor().value());
      if (answer.hasTiers()) {
        membership.tiersDefined();
      }
      if (answer.leader()) {
        sealApplier.apply(answer.seals());
        if (answer.ordersWait()) {
          membership.commandsPending();
        }
      }
    }
  }
}
