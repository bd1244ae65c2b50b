package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.HeartbeatAnswer;
import io.oncefs.protocol.MasterRequest.RegisterServer;
import io.oncefs.runtime.EventLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this start known to the master: until it is applied, the server opens nothing. And again to
 * masters that were restored from a backup: they may not know this start, or the chunks it has
 * heard of. The server goes on serving meanwhile. Lives on the control loop.
 */
public final class Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

  /**
   * So many answers in a row must come from a leader that is behind. Fewer may have been late, or
   * of one that was deposed; to register once too often costs the trust that a start does.
   */
  private static final int BEHIND_MIN = 3;

  private static final int REPLICAS_PER_STEP = 500;

  private final EventLoop loop;
  private final LeaderClient leader;
  private final ChunkStore store;
  private final MembershipListener membership;
  private String address = "";
  private String httpAddress = "";
  private String rack = "";

  /** Masters have given this chunk id, or left it out; so they have every one below a floor. */
  private long highestChunk;

  /** The highest one that leaders have told since the last registration. */
  private long leadersFloor;

  private int behind;
  private boolean accepted;
  private boolean again;

  public Registration(
      EventLoop loop, LeaderClient leader, ChunkStore store, MembershipListener membership) {
    this.loop = loop;
    this.leader = leader;
    this.store = store;
    this.membership = membership;
  }

  /**
   * Asks until there is an answer; to be called before heartbeats begin.
   *
   * @param address host:port at which others reach this server
   * @param httpAddress of its admin HTTP; empty if there is none
   */
  public void start(String address, String httpAddress, String rack) {
    this.address = address;
    this.httpAddress = httpAddress;
    this.rack = rack;
    highestChunk = Math.max(store.opening().highestChunk(), store.floor() - 1);
    ask();
  }

  /** What any master says to a heartbeat. */
  void attend(HeartbeatAnswer answer) {
    long floor = answer.floor().value();
    highestChunk = Math.max(highestChunk, floor - 1);
    if (isThisStart(answer)) {
      membership.registered();
    }
    if (!accepted || !answer.leader()) {
      return;
    }
    behind = isThisStart(answer) && floor >= leadersFloor ? 0 : behind + 1;
    leadersFloor = Math.max(leadersFloor, floor);
    if (behind >= BEHIND_MIN) {
      LOG.warn("the masters appear to have been restored; store {} registers again", store.store());
      accepted = false;
      again = true;
      behind = 0;
      leadersFloor = 0;
      askBehind(highestChunk);
    }
  }

  /** Of a start that did not say its id, or a master that does not, the generation has to do. */
  private boolean isThisStart(HeartbeatAnswer answer) {
    return answer.registered().equals(store.generation())
        && (answer.startId() == null || answer.startId().equals(store.startId()));
  }

  /** Looks for later chunks in the store first, some at a time. */
  private void askBehind(long chunk) {
    ChunkId last = lookBehind(chunk);
    if (last == null) {
      ask();
    } else {
      loop.execute(() -> askBehind(last.value()));
    }
  }

  /** How far it got; null at the end. A replica that is damaged is passed over. */
  private @Nullable ChunkId lookBehind(long chunk) {
    ChunkId last = null;
    try {
      for (StoredReplica each : store.replicas(new ChunkId(chunk + 1), REPLICAS_PER_STEP)) {
        last = each.chunk();
        // A fence may name any id.
        if (each.description() != null) {
          highestChunk = Math.max(highestChunk, last.value());
        }
      }
    } catch (ReadFailed | StoreDamaged unread) {
      LOG.warn("the masters may not be told of all chunks beyond chunk-{}", chunk, unread);
      return unread instanceof StoreDamaged damaged ? damaged.chunk() : null;
    }
    return last;
  }

  private void ask() {
    leader.ask(
        new RegisterServer(
            store.cluster(),
            store.store(),
            store.generation(),
            highestChunk,
            address,
            httpAddress,
            rack,
            store.startId()),
        this::heard);
  }

  private void heard(MasterReply reply) {
    if (reply instanceof MasterReply.Registered registered
        && registered.generation().equals(store.generation())) {
      accepted = true;
      membership.registered();
    } else if (reply instanceof MasterReply.Failed failed) {
      // A start that was accepted once is no copy: it was overtaken by one.
      if (failed.code() == MasterReply.Failed.Code.STALE_GENERATION && !again) {
        retire(failed.message());
      }
      membership.rejected(failed.message());
    } else {
      membership.rejected(
          "the master registered another start of this store than "
              + store.generation()
              + " ("
              + reply
              + "): is a second server running on a copy of its directory?");
    }
  }

  /**
   * The masters have logged a start that this store knows nothing of, so it is a copy, or one was
   * started in its place; it lacks what was acknowledged since. Each further start would raise its
   * generation, until they took it for the real one. The store is still open: this was its latest
   * start, and not one that another has overtaken.
   */
  private void retire(String why) {
    try {
      store.retire(why);
    } catch (StoreFailed unwritten) {
      LOG.error("cannot mark this store as retired; do not start it again", unwritten);
    }
  }
}
