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

/** Counts the files, directories, bytes and chunks at and below a path. */
public final class Usage {
  /** A stack, so that the walk is depth first and never holds a whole level of the tree. */
  private final Deque<String> pending = new ArrayDeque<>();

  private final Consumer<FileInfo> onFile;
  private long files;
  private long directories;
  private long bytes;
  private long chunks;

  private long tooDeep;

  public Usage(Consumer<FileInfo> onFile) {
    this.onFile = onFile;
  }

  /**
   * Walks a tree.
   *
   * @param onFile called for every file
   */
  static Usage of(OnceFs fs, FileInfo top, Consumer<FileInfo> onFile) throws OnceFsException {
    Usage usage = new Usage(onFile);
    usage.add(fs, top);
    return usage;
  }

  /** Walks another tree and adds it to the totals. */
  public void add(OnceFs fs, FileInfo top) throws OnceFsException {
    count(top);
    while (!pending.isEmpty()) {
      try {
        fs.forEachEntry(pending.pop(), this::count);
      } catch (InvalidArgument pathTooLong) {
        tooDeep++;
      }
    }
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
