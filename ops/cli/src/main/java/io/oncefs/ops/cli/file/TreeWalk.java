package io.oncefs.ops.cli.file;

import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.PathFailures;
import java.io.IOException;

/**
 * Visits a tree in name order, each directory before its contents. A failure affects only its own
 * entry, and an entry that is deleted during the walk is left out.
 */
public final class TreeWalk {
  private final OnceFs fs;
  private final int depthMax;
  private final PathFailures failures;
  private final Visitor visitor;

  private TreeWalk(OnceFs fs, int depthMax, PathFailures failures, Visitor visitor) {
    this.fs = fs;
    this.depthMax = depthMax;
    this.failures = failures;
    this.visitor = visitor;
  }

  /** Receives the entries. */
  public interface Visitor {
    /**
     * Visits one entry.
     *
     * @param depth 0 for the top of the tree
     */
    void visit(FileInfo entry, int depth) throws IOException;

    /** Whether to leave out the contents of the directory that was visited last. */
    default boolean skipsContents() {
      return false;
    }
  }

  /** Walks the tree at a path down to a depth, and records the failures. */
  public static void walk(
      OnceFs fs, String path, int depthMax, PathFailures failures, Visitor visitor) {
    TreeWalk walk = new TreeWalk(fs, depthMax, failures, visitor);
    failures.attempt(path, () -> walk.visit(fs.stat(path), 0));
  }

  private void visit(FileInfo entry, int depth) {
    attempt(entry, depth, () -> visitor.visit(entry, depth));
    if (entry.directory() && depth < depthMax && !visitor.skipsContents()) {
      attempt(entry, depth, () -> fs.forEachEntry(entry.path(), each -> visit(each, depth + 1)));
    }
  }

  private void attempt(FileInfo entry, int depth, PathFailures.Step step) {
    failures.attempt(
        entry.path(),
        () -> {
          try {
            step.run();
          } catch (NotFound deleted) {
            if (depth == 0) {
              throw deleted;
            }
          }
        });
  }
}
