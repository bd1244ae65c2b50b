package io.oncefs.ops.explore;

/** Something that may happen next, as a number. */
final class Choice {
  static final int ARRIVAL = 0;
  static final int EVENT = 1;

  /** The unit on its way to the disk of the server that may crash is durable. */
  static final int STORED = 2;

  /** That server ends. */
  static final int CRASHED = 3;

  private static final int KIND_BITS = 2;

  private Choice() {}

  /** What comes next on the stream arrives. */
  static int arrival(int stream) {
    return stream << KIND_BITS | ARRIVAL;
  }

  /** The masters or the lone writer hear this event, by its name. */
  static int event(int name) {
    return name << KIND_BITS | EVENT;
  }

  static int kind(int choice) {
    return choice & (1 << KIND_BITS) - 1;
  }

  /** The stream or the name. */
  static int number(int choice) {
    return choice >>> KIND_BITS;
  }
}
