package io.oncefs.client.mirror;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.LockEntry;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Gives the directories of a mirror the locks of their sources. The mirror's own directory also
 * gets the locks from above its source. No event reports those, so each page of the feed says how
 * often the source cluster's locks have changed.
 */
final class LockCopy {
  /** The target may have been restored meanwhile, or may have got further directories. */
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Link link;

  /** The source's count of changes at the last attempt, and when that began. */
  private long attemptedChanges;

  private long attemptedNanos;

  /** Whether the last attempt has succeeded, at a time when the copy had all directories. */
  private boolean complete;

  LockCopy(Link link) {
    this.link = link;
  }

  /**
   * Copies the locks if they may differ.
   *
   * @param caughtUp whether the copy has everything up to the page that has reported the count
   */
  CompletableFuture<Void> copyIfDue(long changes, boolean caughtUp) {
    boolean due =
        changes != attemptedChanges
            || (!complete && caughtUp)
            || link.now() - attemptedNanos >= REPEAT_NANOS;
    if (changes == 0 || !due) {
      return Link.done();
    }
    attemptedChanges = changes;
    attemptedNanos = link.now();
    complete = false;
    return differences().thenCompose(link::apply).thenRun(() -> complete = caughtUp);
  }

  /** Yields the steps that give the target exactly the source's locks. */
  CompletableFuture<List<MirrorStep.SetLock>> differences() {
    return list(link)
        .thenCompose(wanted -> list(link.reversed()).thenApply(actual -> compare(wanted, actual)));
  }

  private static CompletableFuture<List<LockEntry>> list(Link from) {
    List<LockEntry> all = new ArrayList<>();
    return from.forEachPage(
            0L,
            after ->
                from.askSource(new MasterRequest.ListLocks(after), MasterReply.Locks.class)
                    .thenApply(page -> {
                      all.addAll(page.entries());
                      return page.next() == 0 ? Optional.empty() : Optional.of(page.next());
                    }))
        .thenApply(listed -> all);
  }

  /** Locks are added before others are weakened, so an interrupted copy protects no less. */
  private List<MirrorStep.SetLock> compare(List<LockEntry> ofSource, List<LockEntry> ofTarget) {
    Map<String, TreeLock> wanted = inTree(ofSource, link.settings);
    Map<String, TreeLock> actual = inTree(ofTarget, link.settings.reversed());
    for (LockEntry each : ofSource) {
      if (TreeLock.reaches(each.path(), link.settings.source())) {
        wanted.merge("", each.lock(), TreeLock::and);
      }
    }
    actual.keySet().forEach(path -> wanted.putIfAbsent(path, TreeLock.NONE));
    return wanted.entrySet().stream()
        .filter(each -> !each.getValue().equals(actual.get(each.getKey())))
        .map(each -> new MirrorStep.SetLock(each.getKey(), each.getValue()))
        .sorted(
            Comparator.comparing(
                each -> !each.lock().covers(actual.getOrDefault(each.path(), TreeLock.NONE))))
        .toList();
  }

  /** Returns the locks within the source directory of the settings, by their relative paths. */
  private static Map<String, TreeLock> inTree(List<LockEntry> locks, MirrorSettings settings) {
    Map<String, TreeLock> found = new TreeMap<>();
    for (LockEntry each : locks) {
      if (settings.targetPathOf(each.path()) != null) {
        found.put(settings.relative(each.path()), each.lock());
      }
    }
    return found;
  }
}
