package io.oncefs.chunk.maintenance;

import io.oncefs.chunk.engine.DigestVerifier;
import io.oncefs.chunk.engine.DigestVerifier.Outcome;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all replicas slowly and repeatedly, to find damage while other replicas are still intact.
 * It includes open ones, which may stay open for a long time. It has its own event loop.
 */
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final int PIECE_BYTES = 1 << 20;

  /** What a step costs beside the bytes it reads, counted as so many more of them. */
  private static final int STEP_BYTES = 16 << 10;

  private static final long SECOND = 1_000_000_000L;

  /** For a server that cannot read now. */
  private static final long AGAIN_NANOS = 60 * SECOND;

  /** Of one replica; then the others have their turn, and it has the next one in the next round. */
  private static final int TRIES_MAX = 10;

  private static final ChunkId FIRST = new ChunkId(1);

  private final Host host;
  private final EventLoop loop;
  private final ChunkStore store;
  private final ScrubSettings settings;
  private final Consumer<ChunkId> onDamage;
  private final AtomicLong checked = new AtomicLong();
  private ChunkId next = FIRST;
  private @Nullable DigestVerifier under;

  /** How often in a row nothing could be read. */
  private int failures;

  /**
   * @param onDamage hears of every replica that is not what it should be
   */
  public Scrubber(Host host, ChunkStore store, ScrubSettings settings, Consumer<ChunkId> onDamage) {
    this.host = host;
    this.loop = host.newLoop("scrub");
    this.store = store;
    this.settings = settings;
    this.onDamage = onDamage;
  }

  /**
   * Begins the first round, anywhere: on a server that restarts more often than a round takes every
   * replica has its turn all the same.
   *
   * @param highestChunk the largest id of the replicas, 0 if there are none
   */
  public void start(long highestChunk) {
    next =
        highestChunk == 0
            ? FIRST
            : new ChunkId(1 + Math.floorMod(host.entropy().nextLong(), highestChunk));
    loop.after(pauseNanos(PIECE_BYTES), this::step);
  }

  private void step() {
    long pauseNanos = pauseNanos(PIECE_BYTES);
    try {
      DigestVerifier current = under;
      if (current == null) {
        pauseNanos = begin() ? 1 : settings.gapNanos();
      } else {
        long before = current.readBytes();
        goOn(current);
        pauseNanos = pauseNanos(STEP_BYTES + current.readBytes() - before);
      }
      failures = 0;
    } catch (StoreDamaged damaged) {
      found(damaged);
    } catch (ReadFailed failed) {
      putOff(failed);
      pauseNanos = AGAIN_NANOS;
    }
    loop.after(pauseNanos, this::step);
  }

  /**
   * As long as reading so much may take: a million small replicas take no longer than few large
   * ones.
   */
  private long pauseNanos(long bytes) {
    return (long) ((double) bytes / settings.bytesPerSecond() * SECOND);
  }

  /** Whether there is another replica in this round. */
  private boolean begin() throws ReadFailed, StoreDamaged {
    for (StoredReplica each : store.replicas(next, 1)) {
      next = new ChunkId(each.chunk().value() + 1);
      // Fenced ones and copies are about to be sealed.
      boolean mayStay = each.phase() == Phase.SEALED || each.phase() == Phase.OPEN;
      if (mayStay && each.description() != null) {
        under = new DigestVerifier(store, each);
      }
      return true;
    }
    next = FIRST;
    return false;
  }

  private void goOn(DigestVerifier current) throws ReadFailed, StoreDamaged {
    Outcome outcome = current.step(PIECE_BYTES);
    if (outcome != Outcome.GOING_ON) {
      under = null;
      checked.incrementAndGet();
    }
    if (outcome == Outcome.DIFFERENT) {
      LOG.error("{} is readable but does not match its digest", current.chunk());
      onDamage.accept(current.chunk());
    }
  }

  /** What is under way goes on where it is, once this server can read again. */
  private void putOff(ReadFailed failed) {
    LOG.warn("scrub postponed: {}", failed.getMessage());
    failures++;
    if (failures == TRIES_MAX) {
      failures = 0;
      next = under == null ? new ChunkId(next.value() + 1) : next;
      under = null;
    }
  }

  private void found(StoreDamaged damaged) {
    DigestVerifier current = under;
    ChunkId known = current == null ? damaged.chunk() : current.chunk();
    // Where nobody says which it is, it may be this one; if none is to be here, nobody misses it.
    ChunkId chunk = known == null ? next : known;
    under = null;
    LOG.error("damage was found: {}", damaged.getMessage());
    next = new ChunkId(Math.max(next.value(), chunk.value() + 1));
    onDamage.accept(chunk);
  }

  /** Replicas it has read to their ends so far, round after round. Any thread. */
  public long checked() {
    return checked.get();
  }

  /** Begins no more; runs {@code closed} when it reads nothing. */
  public void close(Runnable closed) {
    // From the loop itself: an interrupt would close the file it reads under all who read there.
    loop.execute(
        () -> {
          loop.close();
          closed.run();
        });
  }
}
