package io.oncefs.ops.cli.file.tree;

import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.PathFailures.Step;
import io.oncefs.ops.cli.command.Progress;
import io.oncefs.ops.cli.file.transfer.TemporaryUpload;
import io.oncefs.ops.cli.file.tree.FileTree.Entry;
import io.oncefs.ops.cli.file.tree.FileTree.Kind;
import io.oncefs.ops.cli.file.tree.FileTree.Transfer;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies files and directory trees from one {@link FileTree} to another, several files at a time.
 *
 * <p>An interrupted copy can be run again. Each file gets its name only when it is complete, a
 * target file with the same content is left alone, and temporary files of earlier runs are deleted.
 * A failure affects only its own file.
 */
public final class TreeCopy {
  public static final int THREADS_MAX = 64;

  private static final int COMPARE_BYTES = 1 << 18;

  /** The most small files that one thread copies in a batch, and that all threads do together. */
  private static final int BATCH_MAX = 32;

  private static final int BATCHED_MAX = 512;

  private final FileTree from;
  private final FileTree to;
  private final Options options;
  private final Consumer<String> say;
  private final PathFailures failures = new PathFailures();
  private final List<Task> tasks = new ArrayList<>();

  /** The source and the target of each directory, after those below it. */
  private final List<Map.Entry<String, String>> entered = new ArrayList<>();

  /**
   * The target directories that are no more open than their sources. Complete before files are
   * copied.
   */
  private final Set<String> guards = new HashSet<>();

  private final Set<String> visited = new HashSet<>();

  private final AtomicLong copied = new AtomicLong();
  private final AtomicLong copiedBytes = new AtomicLong();
  private final AtomicLong unchanged = new AtomicLong();
  private long directories;
  private long skipped;

  /**
   * How to copy.
   *
   * @param recursive whether a source may be a directory
   * @param force whether to replace a target file that differs
   * @param exactTarget whether an existing directory is the copy itself, and not its parent
   */
  public record Options(boolean recursive, boolean force, boolean exactTarget, int threads) {}

  private record Task(Entry source, String target, @Nullable Entry existing) {
    List<String> paths() {
      return List.of(source.path(), target);
    }
  }

  /**
   * Whether the target is taken for an earlier copy on its names alone, which is too weak a reason
   * to replace files.
   */
  private boolean recognizedByNames;

  /**
   * Prepares one copy.
   *
   * @param say receives remarks for the user
   */
  public TreeCopy(FileTree from, FileTree to, Options options, Consumer<String> say) {
    this.from = from;
    this.to = to;
    this.options = options;
    this.say = say;
  }

  /** Fails if two sources would get the same name in the target directory. */
  public static void requireDistinctNames(List<String> names) throws CommandFailure {
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw new CommandFailure(
            ExitCode.USAGE, "more than one source is named " + name + "; nothing was done");
      }
    }
  }

  /**
   * Copies the sources to the target, both as they were typed, and prints the totals.
   *
   * @throws CommandFailure if any source or file failed
   */
  public void run(List<String> sources, String typedTarget, Output output)
      throws IOException, CommandFailure {
    if (sources.contains("") || typedTarget.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "a path must not be empty");
    }
    if (options.exactTarget() && sources.size() > 1) {
      throw new CommandFailure(ExitCode.USAGE, "--no-target-directory takes one source");
    }
    requireDistinctNames(
        sources.stream().map(each -> ClusterPath.name(from.absolute(each))).toList());
    String target = to.absolute(typedTarget);
    TemporaryNames names = new TemporaryNames(from.absolute(sources.get(0)), target);
    Entry existing = to.find(target);
    boolean directory = existing != null && existing.kind() == Kind.DIRECTORY;
    boolean into = !options.exactTarget() && (sources.size() > 1 || namesDirectory(typedTarget));
    if (into && !directory) {
      throw existing == null
          ? new CommandFailure(ExitCode.NOT_FOUND, "no such directory: " + target)
          : new CommandFailure(ExitCode.USAGE, target + " is not a directory");
    }
    for (String typed : sources) {
      failures.attempt(
          List.of(from.absolute(typed), target),
          () -> planSource(typed, target, existing, into, names));
    }
    if (!tasks.isEmpty()) {
      to.deleteAll(directory ? target : ClusterPath.parent(target), names.prefix(), names.marker());
    }
    copyFiles(target, names);
    if (failures.count() == 0 && directories > 0) {
      to.deleteAll(target, names.prefix(), names.prefix());
    }
    for (Map.Entry<String, String> each : entered) {
      failures.attempt(
          each.getValue(), () -> to.metadata().leaveDirectory(each.getKey(), each.getValue()));
    }
    if (failures.count() == 0 || copied.get() + unchanged.get() > 0) {
      output.print(totals());
    }
    failures.throwIfAny();
  }

  private static boolean namesDirectory(String typed) {
    return ClusterPath.namesDirectory(typed) || ClusterPath.name(typed).matches("\\.\\.?");
  }

  private void planSource(
      String typed, String target, @Nullable Entry existing, boolean into, TemporaryNames names)
      throws IOException, CommandFailure {
    Entry source = from.stat(from.absolute(typed));
    if (source.kind() == Kind.SPECIAL) {
      throw new CommandFailure(ExitCode.USAGE, "cannot copy " + typed + ": " + source.detail());
    }
    boolean tree = source.kind() == Kind.DIRECTORY;
    if (tree && !options.recursive()) {
      throw new CommandFailure(ExitCode.USAGE, typed + " is a directory; add -r to copy it");
    }
    // As for cp, DIR/. stands for the contents of DIR.
    boolean contents = source.name().isEmpty() || ClusterPath.name(typed).matches("\\.\\.?");
    boolean inside =
        existing != null
            && existing.kind() == Kind.DIRECTORY
            && !options.exactTarget()
            && !(tree && (contents || (!into && isEarlierCopy(source, target, names))));
    String path = inside ? ClusterPath.child(target, source.name()) : target;
    if (from.equals(to)
        && ClusterPath.child(path, "").startsWith(ClusterPath.child(source.path(), ""))) {
      throw new CommandFailure(
          ExitCode.USAGE, "cannot copy " + source.path() + " to itself: " + path);
    }
    if (tree && existing == null) {
      to.makeDirectory(target, names.marker());
      markAsCopy(target, names);
    }
    plan(source, path, to.find(path), () -> to.makeDirectory(path), names);
  }

  /**
   * A copy within one tree gets no lasting mark, so that a changed source goes inside, as for cp.
   */
  private void markAsCopy(String target, TemporaryNames names) throws IOException {
    if (!from.equals(to)) {
      to.markAsCopy(target, names.id());
    }
  }

  /**
   * A second {@code cp -r DIR NEW} would create NEW/DIR. To be repeatable, this copy recognizes its
   * own target: by the marker file if it is incomplete, by a lasting mark, or by the names in it.
   */
  private boolean isEarlierCopy(Entry source, String target, TemporaryNames names)
      throws IOException {
    if (to.find(ClusterPath.child(target, names.marker())) != null) {
      markAsCopy(target, names);
    } else if (!to.isMarkedAsCopy(target, names.id())) {
      recognizedByNames = hasSameNames(source, target);
      if (!recognizedByNames) {
        return false;
      }
    }
    say.accept("continuing the earlier copy of " + source.path() + " at " + target);
    return true;
  }

  /** Warns if only some names are the same, because the source may have changed since its copy. */
  private boolean hasSameNames(Entry source, String target) throws IOException {
    Set<String> present;
    try {
      present = namesIn(to, target);
    } catch (PermissionDenied | AccessDeniedException unlisted) {
      return false;
    }
    if (present.isEmpty() || present.equals(Set.of(source.name()))) {
      return false;
    }
    Set<String> wanted = namesIn(from, source.path());
    if (present.equals(wanted)) {
      return true;
    }
    if (!present.contains(source.name()) && !Collections.disjoint(present, wanted)) {
      say.accept(
          "warning: "
              + target
              + " may be an earlier copy of "
              + source.path()
              + ", but the new copy goes to "
              + ClusterPath.child(target, source.name())
              + "; add -T to update the earlier one instead");
    }
    return false;
  }

  private static Set<String> namesIn(FileTree tree, String directory) throws IOException {
    return tree.list(directory).stream()
        .filter(each -> each.kind() != Kind.SPECIAL && !TemporaryUpload.isTemporary(each.name()))
        .map(Entry::name)
        .collect(Collectors.toSet());
  }

  /**
   * Creates the directories, and collects the files to copy.
   *
   * @param creation creates the target if it is a missing directory
   */
  private void plan(
      Entry source, String target, @Nullable Entry existing, Step creation, TemporaryNames names)
      throws IOException, CommandFailure {
    if (source.kind() == Kind.INVALID) {
      throw new CommandFailure(
          ExitCode.USAGE, "cannot copy " + source.path() + ": " + source.detail());
    }
    if (source.kind() == Kind.SPECIAL) {
      skipped++;
      say.accept("skipped " + source.path() + ": " + source.detail());
      return;
    }
    boolean tree = source.kind() == Kind.DIRECTORY;
    if (existing != null
        && (existing.kind() == Kind.SPECIAL || tree != (existing.kind() == Kind.DIRECTORY))) {
      throw new CommandFailure(
          ExitCode.EXISTS, target + " exists and is not a " + (tree ? "directory" : "file"));
    }
    if (!tree) {
      tasks.add(new Task(source, target, existing));
      return;
    }
    Map<String, Entry> present = new HashMap<>();
    if (existing == null) {
      creation.run();
    } else {
      to.deleteAll(target, names.prefix(), names.marker());
      to.list(target).forEach(each -> present.put(each.name(), each));
    }
    List<Entry> entries = from.list(source.path());
    boolean empty = present.keySet().stream().allMatch(TemporaryUpload::isTemporary);
    to.metadata().enterDirectory(source.path(), target, empty);
    // As for cp, the mode of a top that existed before is the user's choice.
    boolean isOwn =
        existing == null
            || present.containsKey(names.marker())
            || visited.contains(ClusterPath.parent(target));
    visited.add(target);
    if (!from.equals(to)
        && to.narrow(target, from.umaskOf(source, isGuarded(target)), empty && isOwn)) {
      guards.add(target);
    }
    directories++;
    List<Entry> wanted =
        entries.stream().filter(each -> !TemporaryUpload.isTemporary(each.name())).toList();
    Predicate<Entry> isMissingDirectory =
        each -> each.kind() == Kind.DIRECTORY && !present.containsKey(each.name());
    Iterator<Step> creations =
        to.makeDirectories(
                wanted.stream()
                    .filter(isMissingDirectory)
                    .map(each -> ClusterPath.child(target, each.name()))
                    .toList())
            .iterator();
    for (Entry each : wanted) {
      String path = ClusterPath.child(target, each.name());
      Step created = isMissingDirectory.test(each) ? creations.next() : () -> {};
      failures.attempt(
          List.of(each.path(), path),
          () -> plan(each, path, present.get(each.name()), created, names));
    }
    entered.add(Map.entry(source.path(), target));
  }

  private boolean isGuarded(String target) {
    return guards.contains(ClusterPath.parent(target));
  }

  private void copyFiles(String target, TemporaryNames names) throws InterruptedIOException {
    long total = tasks.stream().mapToLong(each -> each.source().bytes()).sum();
    ExecutorService threads = Threads.bounded("copy", options.threads(), tasks.size() + 1);
    try (Progress progress = Progress.ofBytes("copy to " + target, total)) {
      List<Future<?>> started = new ArrayList<>();
      Queue<Task> overQuota = new ConcurrentLinkedQueue<>();
      List<Task> small = new ArrayList<>();
      for (Task each : tasks) {
        if (each.existing() == null && to.gainsFromBatch(from, each.source())) {
          small.add(each);
        } else {
          started.add(
              threads.submit(() ->
                  failures.attempt(
                      each.paths(),
                      () -> deferOverQuota(each, () -> copy(each, names, progress), overQuota))));
        }
      }
      int size = Math.min(BATCH_MAX, BATCHED_MAX / options.threads());
      for (int i = 0; i < small.size(); i += size) {
        List<Task> batch = small.subList(i, Math.min(small.size(), i + size));
        started.add(
            threads.submit(() ->
                failures.attempt(target, () -> copyBatch(batch, names, progress, overQuota))));
      }
      for (Future<?> each : started) {
        each.get();
      }
      for (Task each : overQuota) {
        failures.attempt(each.paths(), () -> copy(each, names, progress));
      }
    } catch (ExecutionException failed) {
      throw new IllegalStateException("a file could not be copied", failed.getCause());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while copying");
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * A large upload in progress is charged for its open chunk, so a file that exceeds a quota now
   * may fit when it is alone.
   */
  private static void deferOverQuota(Task task, Step copy, Queue<Task> overQuota)
      throws IOException, CommandFailure {
    try {
      copy.run();
    } catch (OnceFsException failed) {
      if (!(failed instanceof QuotaExceeded || failed.getCause() instanceof QuotaExceeded)) {
        throw failed;
      }
      overQuota.add(task);
    }
  }

  /** Copies files whose targets do not exist. */
  private void copyBatch(
      List<Task> batch, TemporaryNames names, Progress progress, Queue<Task> overQuota) {
    Iterator<Step> writes =
        to.writeAll(
                batch.stream()
                    .map(each ->
                        new Transfer(
                            from,
                            each.source(),
                            each.target(),
                            names.next(),
                            false,
                            isGuarded(each.target())))
                    .toList(),
                progress)
            .iterator();
    for (Task each : batch) {
      Step write = writes.next();
      Step counted =
          () -> {
            write.run();
            onCopied(each.source());
          };
      failures.collect(each.paths(), () -> deferOverQuota(each, counted, overQuota));
    }
  }

  private void copy(Task task, TemporaryNames names, Progress progress)
      throws IOException, CommandFailure {
    Entry source = task.source();
    Entry existing = task.existing();
    if (existing != null
        && isSame(source, existing)
        && !to.metadata().needsReplacing(source.path(), task.target())) {
      to.metadata().keepFile(source.path(), task.target());
      unchanged.incrementAndGet();
      progress.step(source.bytes());
      return;
    }
    if (existing != null && recognizedByNames) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          task.target()
              + " exists and differs from "
              + source.path()
              + "; to update this directory, add -T and --force; to copy"
              + " into it, end the target with a slash");
    }
    if (existing != null && !options.force()) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          task.target()
              + " exists and differs from "
              + source.path()
              + "; add --force to replace it");
    }
    to.write(
        new Transfer(
            from, source, task.target(), names.next(), existing != null, isGuarded(task.target())),
        progress);
    onCopied(source);
  }

  private void onCopied(Entry source) {
    if (source.kind() == Kind.FILE && !source.detail().isEmpty() && !from.equals(to)) {
      say.accept(source.detail());
    }
    copied.incrementAndGet();
    copiedBytes.addAndGet(source.bytes());
  }

  private boolean isSame(Entry source, Entry existing) throws IOException {
    if (source.kind() != existing.kind() || source.bytes() != existing.bytes()) {
      return false;
    }
    if (source.kind() == Kind.LINK) {
      return source.detail().equals(existing.detail());
    }
    try (InputStream wanted = from.open(source.path());
        InputStream present = to.open(existing.path())) {
      byte[] piece;
      do {
        piece = wanted.readNBytes(COMPARE_BYTES);
        if (!Arrays.equals(piece, present.readNBytes(COMPARE_BYTES))) {
          return false;
        }
      } while (piece.length > 0);
      return true;
    }
  }

  private Map<String, Long> totals() {
    Map<String, Long> totals = new LinkedHashMap<>();
    totals.put("directories", directories);
    totals.put("copied", copied.get());
    totals.put("bytes", copiedBytes.get());
    totals.put("unchanged", unchanged.get());
    totals.put("skipped", skipped);
    totals.put("failed", failures.count());
    totals.putAll(to.metadata().totals());
    return totals;
  }
}
