package io.oncefs.ops.gateway.store;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of a bucket in the order of their bytes. It starts in time that depends only on
 * the length of the start key, and then reads each directory once.
 */
final class KeyWalk {
  /** A key, and the file or directory behind it. */
  record Entry(String key, FileInfo file) {}

  /**
   * A directory that is being read.
   *
   * @param after the start key relative to it; empty if all its keys are wanted
   */
  private record Level(String key, String after, DirectoryCursor cursor) {}

  private final OnceFs fs;
  private final Directories directories;
  private final String bucket;
  private final boolean recursive;
  private final LongAdder cost;
  private final Deque<Level> levels = new ArrayDeque<>();
  private @Nullable Entry first;

  /**
   * Starts a walk over the keys that have a prefix and follow a key.
   *
   * @param recursive false to return the directories below the prefix instead of their keys
   */
  KeyWalk(
      Caller caller, String bucket, String prefix, String after, boolean recursive, LongAdder cost)
      throws OnceFsException {
    this.fs = caller.fs();
    this.directories = new Directories(caller);
    this.bucket = bucket;
    this.recursive = recursive;
    this.cost = cost;
    String top = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    boolean fromStart = DirectoryCursor.compare(after, top) < 0;
    if ((!top.isEmpty() && !ObjectPath.isKey(top))
        || ObjectPath.isAmongCursors(top)
        || !(fromStart || after.startsWith(top))) {
      return;
    }
    DirectoryCursor cursor =
        enter(top, prefix.substring(top.length()), fromStart ? "" : after.substring(top.length()));
    if (fromStart && top.equals(prefix)) {
      FileInfo directory = new ObjectStore(caller).stat(new ObjectPath(bucket, top));
      if (directory != null && isObject(top, cursor)) {
        first = new Entry(top, directory);
      }
    }
  }

  private DirectoryCursor enter(String key, String namePrefix, String after)
      throws OnceFsException {
    String from = after.contains("/") ? after.substring(0, after.indexOf('/') + 1) : after;
    DirectoryCursor cursor =
        new DirectoryCursor(fs, new ObjectPath(bucket, key).path(), namePrefix, from, cost);
    levels.push(new Level(key, after, cursor));
    return cursor;
  }

  private boolean isObject(String key, DirectoryCursor all) throws OnceFsException {
    try {
      return directories.isKey(new ObjectPath(bucket, key), !all.hasNext());
    } catch (NotFound | NotADirectory deleted) {
      return false;
    }
  }

  /** Returns the next key; null at the end. */
  @Nullable Entry next() throws OnceFsException {
    if (first != null) {
      Entry entry = first;
      first = null;
      return entry;
    }
    while (!levels.isEmpty()) {
      Level level = levels.element();
      FileInfo file = level.cursor().next();
      if (file == null) {
        levels.pop();
        continue;
      }
      String name = DirectoryCursor.keyOf(file);
      String key = level.key() + name;
      if (file.directory() && ObjectPath.isAmongCursors(key)) {
        continue;
      }
      if (!file.directory() || !recursive) {
        return new Entry(key, file);
      } else if (level.after().startsWith(name)) {
        enter(key, "", level.after().substring(name.length()));
      } else if (isObject(key, enter(key, "", ""))) {
        return new Entry(key, file);
      }
    }
    return null;
  }
}
