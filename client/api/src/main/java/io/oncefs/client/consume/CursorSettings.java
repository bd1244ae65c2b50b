package io.oncefs.client.consume;

import io.oncefs.client.core.WriterSettings;

/**
 * Says how a consumer writes its cursor file.
 *
 * @param changeBytesMin a checkpoint follows once the changes since the last one exceed both this
 *     and twice that checkpoint
 * @param historyBytes how much is kept before the last checkpoint. A mirror that is behind still
 *     needs those bytes: if they were trimmed first, a failover would find no position in the copy.
 * @param writer for the commits that have to be staged
 */
public record CursorSettings(int changeBytesMin, long historyBytes, WriterSettings writer) {
  /** Keeps the history of about 150,000 commits that each move one position. */
  public static CursorSettings defaults(WriterSettings writer) {
    return new CursorSettings(128 << 10, 16 << 20, writer);
  }
}
