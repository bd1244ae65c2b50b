package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.file.transfer.ReadableBytes;
import io.oncefs.ops.text.Counted;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** What lies at and below a path. */
public final class Usage {
  /** The last one is next: so those along one way down wait, not a whole level of the tree. */
  private final Deque<String> waiting = new ArrayDeque<>();

  private final Consumer<FileInfo> seen;
  private long files;
  private long directories;
  private long bytes;
  private long chunks;

  private long tooDeep;

  public Usage(Consumer<FileInfo> seen) {
    this.seen = seen;
  }

  /**
   * Walks the tree.
   *
   * @param seen hears of every file
   */
  static Usage of(OnceFs fs, FileInfo top, Consumer<FileInfo> seen) throws OnceFsException {
    Usage usage = new Usage(seen);
    usage.add(fs, top);
    return usage;
  }

  /** Walks another tree and adds it to the totals. */
  public void add(OnceFs fs, FileInfo top) throws OnceFsException {
    count(top);
    while (!waiting.isEmpty()) {
      try {
        fs.forEachEntry(waiting.pop(), this::count);
      } catch (InvalidArgument noPath) {
        tooDeep++;
      }
    }
  }

  private void count(FileInfo each) {
    if (each.directory()) {
      directories++;
      waiting.push(each.path());
    } else {
      seen.accept(each);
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
   * Directories that no path leads to, because their tree was moved down; what is in them is not
   * counted.
   */
  public long tooDeep() {
    return tooDeep;
  }

  /** Empty, or what to tell who asked: that not everything was counted. */
  public String remark() {
    return tooDeep == 0
        ? ""
        : Counted.of(tooDeep, "directory is", "directories are")
            + " beyond the path length limit and could not be read; to move the tree up, see oncefs"
            + " mv --help";
  }
}
