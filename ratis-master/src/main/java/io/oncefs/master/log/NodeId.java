package io.oncefs.master.log;

import java.util.regex.Pattern;

/** Identifies a master permanently. A master that has lost its disk returns under a new id. */
public record NodeId(String value) implements Comparable<NodeId> {
  private static final Pattern VALID = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");

  public NodeId {
    if (!VALID.matcher(value).matches()) {
      throw new IllegalArgumentException("master id '" + value + "' does not match " + VALID);
    }
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
