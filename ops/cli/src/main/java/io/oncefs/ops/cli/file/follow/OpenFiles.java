package io.oncefs.ops.cli.file.follow;

import io.oncefs.ops.cli.file.follow.LogFile.Listed;
import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the files open that were used last, so that a copy is decompressed only once. */
final class OpenFiles implements Closeable {
  /** The pinned file, a copy and its neighbours, and the log. */
  private static final int OPEN_MAX = 5;

  private final Map<Object, LogFile> files = new LinkedHashMap<>(OPEN_MAX, 1, true);
  private @Nullable LogFile pinned;

  /** Returns a file that stays open while at most three others are asked for. */
  LogFile get(Listed listed) throws IOException {
    // A compressed file is not held open, so another file may get its key.
    Object id =
        listed.compression() == null
            ? listed.key()
            : List.of(listed.key(), listed.size(), listed.modifiedMillis());
    LogFile file = files.get(id);
    if (file == null) {
      file = listed.open();
      files.put(id, file);
      trimTo(OPEN_MAX);
    }
    return file;
  }

  /** Keeps one file open until another is pinned. */
  void pin(LogFile file) {
    pinned = file;
  }

  /** Closes all but the pinned file, which frees the space of deleted and decompressed files. */
  void release() throws IOException {
    trimTo(0);
  }

  private void trimTo(int count) throws IOException {
    for (Iterator<LogFile> all = files.values().iterator();
        all.hasNext() && files.size() > count; ) {
      LogFile eldest = all.next();
      if (!eldest.equals(pinned)) {
        all.remove();
        eldest.close();
      }
    }
  }

  @Override
  public void close() throws IOException {
    pinned = null;
    release();
  }
}
