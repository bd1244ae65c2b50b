package io.oncefs.ops.cli.file.tree;

import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.CommandFailure;
import java.util.Map;

/**
 * Gives the targets of a copy within the cluster their permissions and other properties. The
 * methods for files are called on several threads.
 */
public interface Metadata {
  /** Leaves the defaults of new files and directories. */
  Metadata NONE = new Metadata() {};

  /**
   * Prepares a directory before anything is copied into it.
   *
   * @param empty whether it has no entries, as when this copy or an interrupted one has created it
   */
  default void enterDirectory(String source, String target, boolean empty)
      throws OnceFsException, CommandFailure {}

  /** Completes a directory, after all files and the directories below it. */
  default void leaveDirectory(String source, String target) throws OnceFsException {}

  /** Whether a file with the same bytes as its source has to be replaced all the same. */
  default boolean needsReplacing(String source, String target) throws OnceFsException {
    return false;
  }

  /** Updates a file that is left in place, because it has the same bytes as its source. */
  default void keepFile(String source, String target) throws OnceFsException {}

  /**
   * Whether a copy gets a retention of its own, while the one of its directory would trim it. It is
   * then made in a temporary directory that is exempt.
   */
  default boolean needsExemption(String source, String target) throws OnceFsException {
    return false;
  }

  /** Completes a copy that still has its temporary name. */
  default void stageFile(String source, String temporary, String target) throws OnceFsException {}

  /** Completes a copy that has replaced a file, which may have narrowed its mode. */
  default void replacedFile(String source, String target) throws OnceFsException {}

  /** Returns counts to print with those of the copy. */
  default Map<String, Long> totals() {
    return Map.of();
  }
}
