package io.oncefs.client;

import io.oncefs.common.FileId;
import io.oncefs.protocol.FileChange;

/**
 * A condition on the file that a change would delete, replace or update. It is checked atomically
 * with the change.
 */
public final class FileCondition {
  private final FileChange.Condition condition;

  private FileCondition(long id, long length) {
    if (id < 1) {
      throw new IllegalArgumentException("a file id must be positive: " + id);
    }
    this.condition = new FileChange.Condition(new FileId(id), length);
  }

  /**
   * Requires this {@linkplain FileInfo#id id}.
   *
   * @throws IllegalArgumentException if the id is not positive
   */
  public static FileCondition ifId(long id) {
    return new FileCondition(id, FileChange.Condition.ANY_LENGTH);
  }

  /**
   * Requires this id and this length in bytes.
   *
   * @throws IllegalArgumentException if the id is not positive or the length is negative
   */
  public static FileCondition ifIdAndLength(long id, long length) {
    if (length < 0) {
      throw new IllegalArgumentException("length must not be negative: " + length);
    }
    return new FileCondition(id, length);
  }

  FileChange.Condition condition() {
    return condition;
  }
}
