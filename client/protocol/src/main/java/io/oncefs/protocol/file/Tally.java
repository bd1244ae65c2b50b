package io.oncefs.protocol.file;

import io.oncefs.common.FileId;
import java.util.List;

/**
 * The sum of some files and directories, as far as the masters know it.
 *
 * @param sealedBytes the readable bytes in sealed chunks, before replication
 * @param open the files that have more bytes in an open chunk, whose length only its primary knows
 */
public record Tally(long files, long directories, long sealedBytes, List<OpenFile> open) {
  public Tally {
    open = List.copyOf(open);
  }

  /** A file with an open chunk, and the offset up to which its bytes are counted. */
  public record OpenFile(FileId file, long countedTo) {}
}
