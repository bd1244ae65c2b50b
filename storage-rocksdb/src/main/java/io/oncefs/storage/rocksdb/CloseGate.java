package io.oncefs.storage.rocksdb;

import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Admits concurrent calls until it is closed. Closing waits for them, so that no native handle is
 * used afterwards.
 */
final class CloseGate {
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private boolean shut;

  /** Begins a call, which must end with {@link #leave}. */
  void enter() {
    if (!tryEnter()) {
      throw new IllegalStateException("this store is closed");
    }
  }

  /** Like {@link #enter}, but returns false if the gate is closed. */
  boolean tryEnter() {
    lock.readLock().lock();
    if (shut) {
      lock.readLock().unlock();
      return false;
    }
    return true;
  }

  void leave() {
    lock.readLock().unlock();
  }

  /** Closes the gate. Returns false if it was closed already. */
  boolean shut() {
    lock.writeLock().lock();
    try {
      boolean first = !shut;
      shut = true;
      return first;
    } finally {
      lock.writeLock().unlock();
    }
  }
}
