package io.oncefs.chunk.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A list of changes that are applied in order and become durable atomically. Not thread-safe. */
public final class WriteUnit {
  private final List<Change> changes = new ArrayList<>();
  private long payloadBytes;
  private boolean needsSpace;
  private boolean raisesFloor;

  /** Adds a change at the end and returns this unit. */
  public WriteUnit add(Change change) {
    changes.add(change);
    if (change instanceof Change.Append append) {
      payloadBytes += append.batch().payload().length();
    }
    needsSpace |=
        change instanceof Change.Append
            || change instanceof Change.Create
            || change instanceof Change.BeginCopy;
    raisesFloor |= change instanceof Change.RaiseFloor;
    return this;
  }

  /** Returns an unmodifiable view of the changes, in order. */
  public List<Change> changes() {
    return Collections.unmodifiableList(changes);
  }

  /** Returns whether the unit has no changes. */
  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /**
   * Returns whether the unit creates a replica, starts a copy or appends a batch. Such a unit must
   * not use the store's reserve.
   */
  public boolean needsSpace() {
    return needsSpace;
  }

  /**
   * Returns whether the unit has a {@link Change.RaiseFloor}, which can affect chunks that no
   * change names.
   */
  public boolean raisesFloor() {
    return raisesFloor;
  }

  /** Returns the payload bytes of the appended batches, excluding metadata. */
  public long payloadBytes() {
    return payloadBytes;
  }
}
