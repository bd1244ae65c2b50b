package io.oncefs.ops.sim.consume;

import io.oncefs.common.FileId;
import java.util.ArrayList;
import java.util.List;

/** An input file, and what was done to it. A change counts from when it is attempted. */
final class Log {
  /** The last component of its path, wherever it is moved. */
  final String name;

  final FileId file;

  /** The labels that were acknowledged before a deletion began. */
  final List<String> acknowledged = new ArrayList<>();

  int truncations;
  boolean trimmed;
  boolean deleted;

  Log(String name, FileId file) {
    this.name = name;
    this.file = file;
  }
}
