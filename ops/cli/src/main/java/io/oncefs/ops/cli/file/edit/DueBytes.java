package io.oncefs.ops.cli.file.edit;

import io.oncefs.client.FileInfo;
import io.oncefs.client.LockInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.Retention;
import io.oncefs.client.Unavailable;
import io.oncefs.ops.cli.command.HumanSize;
import io.oncefs.ops.text.Counted;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates what retentions would remove from a tree, so that a command can say so before it makes
 * its change. It judges ages by the servers' dates, and ignores that whole chunks expire.
 */
final class DueBytes {
  /** These bound the time that the estimate takes. */
  private static final int ENTRIES_MAX = 10_000;

  private static final int SEEKS_MAX = 200;

  private final OnceFs fs;
  private final Map<String, Retention> retentions;
  private final Map<String, LockInfo> locks = new HashMap<>();
  private final String top;
  private final Instant now =
      Instant.ofEpochMilli(new RealHost(new HaltOnFault()).clock().wallMillis());
  private int entries;
  private int seeks;
  private long bytes;
  private long files;
  private boolean partial;

  /** Reads the retentions and the locks that apply to a tree now. */
  DueBytes(OnceFs fs, String top) throws OnceFsException {
    this.fs = fs;
    this.top = top;
    this.retentions = new HashMap<>(fs.retentions());
    fs.retention(top).ifPresent(each -> retentions.put(each.path(), each.retention()));
    fs.locks().list().forEach(each -> locks.put(each.path(), each));
  }

  /** Assumes another retention for the tree. */
  DueBytes with(Retention retention) {
    retentions.put(top, retention);
    return this;
  }

  /** Assumes another lock for the tree. */
  DueBytes with(LockInfo lock) {
    locks.put(top, lock);
    return this;
  }

  /**
   * Returns a phrase such as "about 1.2 GiB of 35 files", or nothing if no byte is known to be due.
   */
  Optional<String> describe() throws OnceFsException {
    visit(fs.stat(top));
    if (bytes == 0) {
      return partial ? Optional.of("any bytes beyond its limits") : Optional.empty();
    }
    return Optional.of(
        (partial ? "at least " : "about ")
            + new HumanSize(bytes).withUnit()
            + " of "
            + Counted.of(files, "file"));
  }

  private void visit(FileInfo entry) throws OnceFsException {
    try {
      if (entry.inSnapshot() || !hasLimits(entry)) {
        return;
      } else if (entry.directory()) {
        visitChildren(entry.path());
      } else {
        long due = firstKept(entry) - entry.firstOffset();
        bytes += Math.max(0, due);
        files += due > 0 ? 1 : 0;
      }
    } catch (PermissionDenied | NotFound unseen) {
      partial = true;
    } catch (Unavailable silent) {
      // A chunkserver that is down must not prevent the change.
      partial = true;
      seeks = SEEKS_MAX;
    }
  }

  private boolean hasLimits(FileInfo entry) {
    return !retentionOf(entry.path()).equals(Retention.FOREVER)
        || retentions.keySet().stream().anyMatch(each -> contains(entry.path(), each));
  }

  private void visitChildren(String directory) throws OnceFsException {
    String after = "";
    while (entries < ENTRIES_MAX) {
      List<FileInfo> page = fs.list(directory, after, ENTRIES_MAX - entries);
      if (page.isEmpty()) {
        return;
      }
      entries += page.size();
      for (FileInfo each : page) {
        visit(each);
      }
      after = page.get(page.size() - 1).name();
    }
    partial = true;
  }

  /** Returns the first offset of a file that its retention and its locks would keep. */
  private long firstKept(FileInfo listed) throws OnceFsException {
    Duration minAge = Duration.ZERO;
    for (LockInfo each : locks.values()) {
      if (TreeLock.reaches(each.path(), listed.path())) {
        if (each.hold()) {
          return 0;
        }
        minAge = Collections.max(List.of(minAge, each.minAge()));
      }
    }
    Retention limits = retentionOf(listed.path());
    FileInfo file = listed.lengthExact() || !maySeek() ? listed : fs.stat(listed.path());
    long byAge = limits.maxAge().isZero() ? 0 : offsetAtAge(file, limits.maxAge());
    long bySize = limits.maxBytes() == 0 ? 0 : file.length() - limits.maxBytes();
    long first = Math.max(byAge, bySize);
    return first <= 0 || minAge.isZero() ? first : Math.min(first, offsetAtAge(file, minAge));
  }

  private long offsetAtAge(FileInfo file, Duration age) throws OnceFsException {
    Instant limit = now.minus(age);
    if (file.lengthExact() && file.modifiedMillis() <= limit.toEpochMilli()) {
      return file.length();
    }
    // A new file can be a clone of old chunks, so its own dates do not show that it is young.
    return maySeek() ? fs.seek(file.path(), limit).offset() : 0;
  }

  private boolean maySeek() {
    partial |= seeks >= SEEKS_MAX;
    return seeks++ < SEEKS_MAX;
  }

  private Retention retentionOf(String path) {
    return retentions.entrySet().stream()
        .filter(each -> contains(each.getKey(), path))
        .max(Comparator.comparingInt(each -> each.getKey().length()))
        .map(Map.Entry::getValue)
        .orElse(Retention.FOREVER);
  }

  private static boolean contains(String tree, String path) {
    return tree.equals("/") || (path + "/").startsWith(tree + "/");
  }
}
