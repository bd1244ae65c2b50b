package io.oncefs.master.model.row;

import io.oncefs.common.FileId;

/**
 * Records what the salvage after a metadata restore has done with a file.
 *
 * @param origin the file that the bytes were meant for; the root if it is not known
 * @param offset where the salvaged bytes begin
 */
public record SalvageRow(Kind kind, FileId origin, long offset) {
  /** How the bytes were recovered. The order is stored. */
  public enum Kind {
    /** They were added to their own file. */
    COMPLETED,
    /** They are in {@code /lost+found}, because their file is missing or ends at another offset. */
    DETACHED,
    /**
     * They are in {@code /lost+found}, because their file was cut at a transaction that the
     * restored log lacks.
     */
    CUT,
    /**
     * They are in {@code /lost+found}, because they were staged for a transaction that the lost
     * masters may have committed.
     */
    STAGED
  }
}
