package io.oncefs.ops.cli.file.tree;

import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.PathFailures.Step;
import io.oncefs.ops.cli.command.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One end of a copy: the local file system or the cluster. Its methods are thread-safe. */
public interface FileTree {
  /** What a path leads to. */
  enum Kind {
    FILE,
    DIRECTORY,
    /** A symbolic link that is not followed. */
    LINK,
    /** Something without content to copy, such as a socket or a broken link. */
    SPECIAL,
    /** Something that cannot be copied, such as a file whose name is not valid UTF-8. */
    INVALID
  }

  /**
   * A file, directory or link.
   *
   * @param bytes the number of bytes to copy
   * @param detail the target of a link, a warning about a file, or the reason why the entry is not
   *     copied
   */
  record Entry(String path, Kind kind, long bytes, String detail) {
    String name() {
      return ClusterPath.name(path);
    }
  }

  /** Returns what gives the targets in this tree their permissions and other properties. */
  default Metadata metadata() {
    return Metadata.NONE;
  }

  /** Returns the absolute form of a path as it was typed. */
  String absolute(String typed);

  /** Looks up a path from the command line, following links. */
  Entry stat(String path) throws IOException;

  /** Looks up the target of a copy; returns null if nothing is there. */
  @Nullable Entry find(String path) throws IOException;

  List<Entry> list(String directory) throws IOException;

  InputStream open(String path) throws IOException;

  /**
   * Returns the permissions that a copy of an entry must not have in another tree.
   *
   * @param guarded whether the copy's directory keeps out everybody who cannot reach the entry
   */
  int umaskOf(Entry source, boolean guarded) throws IOException;

  /**
   * Takes permissions from a directory that receives a copy from another tree, if it is empty and
   * the user may. Returns whether it lacks them afterwards.
   */
  boolean narrow(String directory, int umask, boolean empty) throws IOException;

  void makeDirectory(String path) throws IOException;

  /**
   * Begins to create several directories.
   *
   * @return for each path, a step that completes its creation or throws its failure
   */
  default List<Step> makeDirectories(List<String> paths) {
    return paths.stream().<Step>map(each -> () -> makeDirectory(each)).toList();
  }

  /** Creates a directory together with an empty file in it, so that it is never seen without. */
  void makeDirectory(String path, String file) throws IOException;

  /** Records which copy has created a directory, if this tree can store that. */
  default void markAsCopy(String directory, String id) throws IOException {}

  default boolean isMarkedAsCopy(String directory, String id) throws IOException {
    return false;
  }

  /** Permanently deletes the files of a directory whose names have the prefix, except one. */
  void deleteAll(String directory, String prefix, String except) throws IOException;

  /** Copies a file, which appears at the target only when it is complete. */
  void write(Transfer transfer, Progress progress) throws IOException, CommandFailure;

  /** Whether {@link #writeAll} is faster for such a file than {@link #write}. */
  default boolean gainsFromBatch(FileTree from, Entry source) {
    return false;
  }

  /**
   * Begins to copy several files.
   *
   * @return for each file, a step that completes its copy or throws its failure
   */
  default List<Step> writeAll(List<Transfer> transfers, Progress progress) {
    return transfers.stream().<Step>map(each -> () -> write(each, progress)).toList();
  }

  /**
   * One file to copy.
   *
   * @param temporary a name that nobody else uses
   * @param replace whether the target exists and may be replaced
   * @param guarded see {@link #umaskOf}
   */
  record Transfer(
      FileTree from,
      Entry source,
      String target,
      String temporary,
      boolean replace,
      boolean guarded) {
    int umask() throws IOException {
      return source.kind() == Kind.LINK ? 0 : from.umaskOf(source, guarded);
    }
  }
}
