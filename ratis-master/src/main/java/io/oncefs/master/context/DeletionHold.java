package io.oncefs.master.context;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the deletion of freed chunks until the entry that frees them is in the archive.
 * Masters that are restored from the archive would otherwise have files without bytes. Nothing is
 * held for more than ten minutes, so that a failing archive does not fill the disks. Used on the
 * master's loop.
 */
public final class DeletionHold {
  private static final long HOLD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  private final TableStore tables;
  private final Clock clock;
  private final @Nullable LongSupplier archivedIndex;
  private final Deque<Sample> held = new ArrayDeque<>();
  private Sample released = new Sample(-1, 0, 0);

  /** The number of the next order when the log ended at an index. */
  private record Sample(long index, long nextOrder, long nanos) {}

  /**
   * @param archivedIndex returns the last entry that can be restored from the archive; null if
   *     there is no archive
   */
  public DeletionHold(TableStore tables, Clock clock, @Nullable LongSupplier archivedIndex) {
    this.tables = tables;
    this.clock = clock;
    this.archivedIndex = archivedIndex;
  }

  /** Notes how far the log and the archive have come. Call it every few hundred milliseconds. */
  public void tick() {
    if (archivedIndex == null) {
      return;
    }
    if (appliedIndex() > (held.isEmpty() ? released : held.getLast()).index()) {
      try (ReadView view = tables.view()) {
        held.add(
            new Sample(
                view.position().index(),
                Counters.read(view::rows, Counter.NEXT_ORDER),
                clock.nanos()));
      }
    }
    long archived = archivedIndex.getAsLong();
    while (!held.isEmpty()
        && (held.getFirst().index() <= archived
            || clock.nanos() - held.getFirst().nanos() >= HOLD_NANOS_MAX)) {
      released = held.remove();
    }
  }

  public long appliedIndex() {
    return tables.applied().index();
  }

  /** Whether the chunks that were freed up to this entry may be deleted. */
  public boolean allowsAt(long index) {
    return archivedIndex == null || index <= released.index();
  }

  /** Whether the order with this number may delete a replica of a freed chunk. */
  public boolean allowsOrder(long number) {
    return archivedIndex == null || number < released.nextOrder();
  }
}
