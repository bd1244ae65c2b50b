package io.oncefs.common;

/** Identifies a cluster. Its servers refuse to talk to those of another cluster. */
public record ClusterId(Id128 id) implements Comparable<ClusterId> {
  /** Parses a UUID. */
  public static ClusterId parse(String text) {
    return new ClusterId(Id128.parse(text));
  }

  @Override
  public int compareTo(ClusterId other) {
    return id.compareTo(other.id);
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
