package io.oncefs.client;

/**
 * A condition for {@link Appender#append(byte[], AppendCondition)}. It is checked atomically with
 * the append.
 */
public final class AppendCondition {
  private final long length;

  private AppendCondition(long length) {
    this.length = length;
  }

  /**
   * Requires the file to have exactly this length in bytes. The result of the check is recorded, so
   * every retry gets the same answer. The sequence is used up whether or not the condition holds.
   *
   * @throws IllegalArgumentException if the length is negative
   */
  public static AppendCondition ifLength(long length) {
    if (length < 0) {
      throw new IllegalArgumentException("length must not be negative: " + length);
    }
    return new AppendCondition(length);
  }

  long length() {
    return length;
  }
}
