package io.oncefs.common;

/**
 * Identifies an incarnation of a writer. Epochs come from a counter in each file, and are never
 * reused. 0 stands for no epoch yet, and for anonymous writers, which have only one incarnation.
 */
public record WriterEpoch(long value) implements Comparable<WriterEpoch> {
  public WriterEpoch {
    Checks.argument(value >= 0, "WriterEpoch must be at least 0, got %s", value);
  }

  @Override
  public int compareTo(WriterEpoch other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return "e" + value;
  }
}
