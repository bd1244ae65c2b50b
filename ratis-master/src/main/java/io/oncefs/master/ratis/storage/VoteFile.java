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
 * The file in which Ratis keeps the term a master is in and whom it voted for. A full disk leaves
 * it empty: Ratis gives it its name also when it could not be written. A master must not vote twice
 * in one term (Raft, section 5.2), so one that forgot its vote goes on in a term that is so late
 * that it never voted there.
 */
public record VoteFile(Path file) {
  /** More elections than there are between two entries of a log; 2^31 such losses fit. */
  private static final long TERMS_LEFT_OUT = 1L << 32;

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

  /** Ratis syncs a new file and renames it, but not the directory: a power cut would undo that. */
  public void forceName() throws IOException {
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
   * Begins anew where no vote was given.
   *
   * @param term of the last entry this master has
   */
  void renew(long term) throws IOException {
    String text = "term=" + (term + TERMS_LEFT_OUT) + "\nvotedFor=\n";
    DurableFiles.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
