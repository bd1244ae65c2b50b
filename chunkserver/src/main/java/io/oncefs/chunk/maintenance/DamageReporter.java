package io.oncefs.chunk.maintenance;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkRequest.Inspect;
import io.oncefs.protocol.MasterRequest.ReportDamage;
import io.oncefs.runtime.EventLoop;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports unreadable replicas: once to the log, and every minute to the masters, because a new
 * leader knows only what it was told itself. Reporting stops when the replica is gone or was read
 * intact, but not before the second report, since the first can only get an open chunk sealed.
 */
public final class DamageReporter {
  private static final Logger LOG = LoggerFactory.getLogger(DamageReporter.class);
  private static final long AGAIN_NANOS = 60_000_000_000L;
  private static final int TOLD_MAX = 10_000;

  private final EventLoop loop;
  private final LeaderClient leader;
  private final StoreId store;
  private final BiConsumer<Inspect, Consumer<ChunkReply>> here;
  private final Set<ChunkId> told = new HashSet<>();

  /** Those of them that were read whole since their damage was last met. */
  private final Set<ChunkId> whole = new HashSet<>();

  /**
   * @param here says what this server has of a chunk; may answer on any thread
   */
  public DamageReporter(
      EventLoop loop,
      LeaderClient leader,
      StoreId store,
      BiConsumer<Inspect, Consumer<ChunkReply>> here) {
    this.loop = loop;
    this.leader = leader;
    this.store = store;
    this.here = here;
  }

  /** From any thread. */
  public void damaged(ChunkId chunk) {
    loop.execute(
        () -> {
          whole.remove(chunk);
          if (told.size() < TOLD_MAX && told.add(chunk)) {
            LOG.error(
                "{} in store {} is unreadable or damaged; asking the masters to re-replicate it",
                chunk,
                store);
            tell(chunk, () -> tell(chunk, () -> look(chunk)));
          }
        });
  }

  /** All of the replica was read, and is what it should be; from any thread. */
  public void whole(ChunkId chunk) {
    loop.execute(
        () -> {
          if (told.contains(chunk)) {
            whole.add(chunk);
          }
        });
  }

  private void look(ChunkId chunk) {
    here.accept(new Inspect(chunk), found -> loop.execute(() -> goOn(chunk, found)));
  }

  /** Where there is no room, what was told already makes way for what was not. */
  private void goOn(ChunkId chunk, ChunkReply found) {
    boolean gone = found instanceof Inspected replica && replica.description() == null;
    if (whole.remove(chunk) || gone || told.size() >= TOLD_MAX) {
      told.remove(chunk);
    } else {
      tell(chunk, () -> look(chunk));
    }
  }

  private void tell(ChunkId chunk, Runnable aMinuteLater) {
    leader.ask(new ReportDamage(chunk, store), reply -> loop.after(AGAIN_NANOS, aMinuteLater));
  }
}
