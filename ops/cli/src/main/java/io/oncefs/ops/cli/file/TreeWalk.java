package io.oncefs.ops.cli.file;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Visits a tree in name order, each directory before its contents. */
public final class TreeWalk {
  private TreeWalk() {}

  /** Receives the entries. */
  public interface Visitor {
    /**
     * Visits one entry.
     *
     * @param depth 0 for the top of the tree
     */
    void visit(FileInfo entry, int depth) throws IOException;
  }

  /** Walks down to a depth. A directory that is deleted during the walk counts as empty. */
  public static void walk(OnceFs fs, FileInfo top, int depthMax, Visitor visitor)
      throws IOException {
    try {
      walk(fs, top, 0, depthMax, visitor);
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private static void walk(OnceFs fs, FileInfo entry, int depth, int depthMax, Visitor visitor) {
    try {
      visitor.visit(entry, depth);
      if (entry.directory() && depth < depthMax) {
        fs.forEachEntry(entry.path(), each -> walk(fs, each, depth + 1, depthMax, visitor));
      }
    } catch (NotFound deleted) {
      if (depth == 0) {
        throw new UncheckedIOException(deleted);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
