package io.oncefs.master;

import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a master whose disk is full, to the master with free space whose
 * log is most up to date. The other masters are asked about their space first, so that leadership
 * does not circulate among full disks. Runs on its own event loop.
 *
 * <p>A leader that is shutting down also transfers leadership, so that clients do not wait for an
 * election.
 */
final class FullDiskHandover {
  private static final Logger LOG = LoggerFactory.getLogger(FullDiskHandover.class);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** An election would be over by then, too. */
  private static final long LEAVE_MILLIS_MAX = 1_000;

  private final EventLoop loop;
  private final CommandLog log;
  private final LogAdmin admin;
  private final BooleanSupplier permitsElection;
  private final MasterCalls calls;
  private final Function<NodeId, @Nullable String> addresses;

  FullDiskHandover(
      EventLoop loop,
      CommandLog log,
      LogAdmin admin,
      BooleanSupplier permitsElection,
      MasterCalls calls,
      Function<NodeId, @Nullable String> addresses) {
    this.loop = loop;
    this.log = log;
    this.admin = admin;
    this.permitsElection = permitsElection;
    this.calls = calls;
    this.addresses = addresses;
  }

  /** Looks every second from now on. */
  void start() {
    loop.after(LOOK_NANOS, this::look);
  }

  /**
   * Has another master lead instead, if this one does and there is one; returns when it leads, or
   * after a second.
   */
  void leave() {
    if (!log.isReadyLeader()) {
      return;
    }
    furthest(log.status().peers().stream().filter(FullDiskHandover::mayLead))
        .ifPresent(next -> awaitHandOver(next.id()));
  }

  private void awaitHandOver(NodeId next) {
    LOG.info("shutting down: transferring leadership to {}", next);
    try {
      admin.transferLeadership(next).get(LEAVE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn(
          "leadership transfer to {} failed; an election will follow: {}", next, failed.toString());
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }

  private void look() {
    List<LogStatus.Peer> asked = List.of();
    if (log.isReadyLeader() && !log.hasRoom() && permitsElection.getAsBoolean()) {
      asked = log.status().peers().stream().filter(FullDiskHandover::mayLead).toList();
    }
    if (asked.isEmpty()) {
      start();
      return;
    }
    Answers answers = new Answers(asked.size());
    for (LogStatus.Peer each : asked) {
      String address = addresses.apply(each.id());
      if (address == null) {
        answers.heard(null);
      } else {
        calls.call(
            address,
            new MasterRequest.Identify(),
            ANSWER_NANOS,
            CallListener.of(
                reply -> loop.execute(() -> answers.heard(hasRoom(reply, each) ? each : null)),
                (failure, detail) -> loop.execute(() -> answers.heard(null))));
      }
    }
  }

  private static boolean mayLead(LogStatus.Peer peer) {
    return peer.voter() && Boolean.TRUE.equals(peer.healthy());
  }

  private static boolean hasRoom(MasterReply reply, LogStatus.Peer peer) {
    return reply instanceof MasterReply.Identity identity
        && identity.room()
        && identity.nodeId().equals(peer.id().value());
  }

  /** What the others say, until all have. */
  private final class Answers {
    private final List<LogStatus.Peer> roomy = new ArrayList<>();
    private int missing;

    Answers(int asked) {
      this.missing = asked;
    }

    void heard(LogStatus.@Nullable Peer withRoom) {
      if (withRoom != null) {
        roomy.add(withRoom);
      }
      missing--;
      if (missing == 0) {
        furthest(roomy.stream())
            .ifPresentOrElse(each -> handOver(each.id()), FullDiskHandover.this::nobody);
      }
    }
  }

  /** The one that lacks least of the log. */
  private static Optional<LogStatus.Peer> furthest(Stream<LogStatus.Peer> peers) {
    return peers.max(Comparator.comparing((LogStatus.Peer each) -> matchIndex(each)));
  }

  private static long matchIndex(LogStatus.Peer peer) {
    return Objects.requireNonNullElse(peer.matchIndex(), -1L);
  }

  private void nobody() {
    LOG.warn("the leader's disk is full, and no other running master has free space");
    loop.after(AGAIN_NANOS, this::look);
  }

  private void handOver(NodeId next) {
    LOG.warn("the leader's disk is full: transferring leadership to {}", next);
    var unused =
        admin
            .transferLeadership(next)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    LOG.warn("leadership transfer to {} failed: {}", next, failure.getMessage());
                  }
                  loop.execute(() -> loop.after(AGAIN_NANOS, this::look));
                });
  }
}
