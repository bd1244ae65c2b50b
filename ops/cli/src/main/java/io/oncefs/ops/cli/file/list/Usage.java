package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.file.transfer.ReadableBytes;
import io.oncefs.ops.text.Counted;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Counts the files, directories, bytes and chunks at and below a path. */
public final class Usage {
  /** A stack, so that the walk is depth first and never holds a whole level of the tree. */
  private final Deque<String> pending = new ArrayDeque<>();

  private final Consumer<FileInfo> onFile;
  private final PathFailures failures;
  private long files;
  private long directories;
  private long bytes;
  private long chunks;

  private long tooDeep;

  /**
   * Starts with totals of zero.
   *
   * @param onFile called for every file
   * @param failures receives the directories that cannot be read, whose contents are not counted
   */
  public Usage(Consumer<FileInfo> onFile, PathFailures failures) {
    this.onFile = onFile;
    this.failures = failures;
  }

  /** Walks another tree and adds it to the totals. */
  public void add(OnceFs fs, FileInfo top) {
    count(top);
    while (!pending.isEmpty()) {
      list(fs, pending.pop(), this::count);
    }
  }

  /** Adds a tree, and reports each directory down to a depth, after the directories below it. */
  void add(OnceFs fs, FileInfo top, int depth, BiConsumer<String, Usage> subtotals) {
    if (depth == 0 || !top.directory()) {
      add(fs, top);
      return;
    }
    directories++;
    list(
        fs,
        top.path(),
        each -> {
          Usage below = new Usage(onFile, failures);
          below.add(fs, each, depth - 1, subtotals);
          if (each.directory()) {
            subtotals.accept(each.path(), below);
          }
          files += below.files;
          directories += below.directories;
          bytes += below.bytes;
          chunks += below.chunks;
          tooDeep += below.tooDeep;
        });
  }

  private void list(OnceFs fs, String directory, Consumer<FileInfo> visitor) {
    failures.attempt(
        directory,
        () -> {
          try {
            fs.forEachEntry(directory, visitor);
          } catch (InvalidArgument pathTooLong) {
            tooDeep++;
          } catch (NotFound deleted) {
            // A directory that is deleted during the walk counts as empty.
          }
        });
  }

  private void count(FileInfo each) {
    if (each.directory()) {
      directories++;
      pending.push(each.path());
    } else {
      onFile.accept(each);
      files++;
      bytes += ReadableBytes.of(each);
      chunks += each.chunks();
    }
  }

  public long files() {
    return files;
  }

  public long directories() {
    return directories;
  }

  public long bytes() {
    return bytes;
  }

  long chunks() {
    return chunks;
  }

  /**
   * Returns the number of directories that a move has put beyond the path length limit. Their
   * contents are not counted.
   */
  public long tooDeep() {
    return tooDeep;
  }

  /** Returns a warning if some directories could not be counted, or else an empty string. */
  public String warning() {
    return tooDeep == 0
        ? ""
        : Counted.of(tooDeep, "directory is", "directories are")
            + " beyond the path length limit and could not be read; to move the tree up, see oncefs"
            + " mv --help";
  }
}
