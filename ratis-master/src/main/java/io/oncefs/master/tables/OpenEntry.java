package io.oncefs.master.tables;

import java.util.HashMap;
import java.util.Map;

/** Tracks the entry that is being applied: its write, its thread and its open cursors. */
final class OpenEntry {
  private final ByteWrite write;
  private final Thread owner = Thread.currentThread();
  private final Map<Cursor<?, ?>, String> openCursors = new HashMap<>();

  OpenEntry(ByteWrite write) {
    this.write = write;
  }

  boolean isOwnedByCurrentThread() {
    return Thread.currentThread() == owner;
  }

  ByteWrite write() {
    if (!isOwnedByCurrentThread()) {
      throw new IllegalStateException("the entry is applied by " + owner.getName());
    }
    return write;
  }

  /** Tracks the cursor until it is closed. */
  <K, V> Cursor<K, V> track(String table, Cursor<K, V> cursor) {
    openCursors.put(cursor, table);
    return new Cursor<>() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public K key() {
        return cursor.key();
      }

      @Override
      public V value() {
        return cursor.value();
      }

      @Override
      public void close() {
        if (openCursors.remove(cursor) != null) {
          cursor.close();
        }
      }
    };
  }

  /**
   * Forbids a write to a table with an open cursor, because engines differ in whether the cursor
   * would see it.
   */
  void requireNoCursorOn(String table) {
    if (openCursors.containsValue(table)) {
      throw new IllegalStateException(
          "table '" + table + "' is written while a cursor is open on it");
    }
  }

  void requireNoCursor() {
    if (!openCursors.isEmpty()) {
      throw new IllegalStateException("cursors left open on " + openCursors.values());
    }
  }

  /** Closes the write, and any cursors that a failed entry left open. */
  void close() {
    openCursors.keySet().forEach(Cursor::close);
    openCursors.clear();
    write.close();
  }
}
