package io.oncefs.master.ratis.storage;

import io.oncefs.master.ratis.storage.StorageRefused.Reason;
import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * Guards the file in which Ratis stores a master's term and vote. A full disk leaves it empty,
 * because Ratis renames the new file even if the write failed. A master must not vote twice in one
 * term (Raft paper, section 5.2), so one that has lost its vote continues in a term so high that it
 * cannot have voted in it.
 */
public record VoteFile(Path file) {
  /**
   * Exceeds the number of elections between two log entries, and still leaves room for 2^31 such
   * losses.
   */
  private static final long TERMS_SKIPPED = 1L << 32;

  public static VoteFile in(Path raftGroup) {
    return new VoteFile(raftGroup.resolve("current").resolve("raft-meta"));
  }

  void require(Path directory) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new StorageRefused(
          Reason.RAFT_DIRECTORY_MISSING,
          directory,
          "the log and the vote in " + file.getParent() + " are missing",
          null,
          null,
          RecoveryHints.replace(directory) + " (under its old id it could vote twice)");
    }
  }

  /**
   * Syncs the file's directory. Ratis syncs and renames a new file, but a power failure could undo
   * the rename.
   */
  public void forceDirectory() throws IOException {
    DurableFiles.forceParent(file);
  }

  boolean isLost() throws IOException {
    Properties properties = new Properties();
    try (Reader text = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      properties.load(text);
    } catch (IllegalArgumentException malformed) {
      return true;
    }
    return !properties.getProperty("term", "").matches("[0-9]{1,18}")
        || properties.getProperty("votedFor") == null;
  }

  /**
   * Replaces the file with one for a term in which this master has never voted.
   *
   * @param term the term of this master's last entry
   */
  void renew(long term) throws IOException {
    String text = "term=" + (term + TERMS_SKIPPED) + "\nvotedFor=\n";
    DurableFiles.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
