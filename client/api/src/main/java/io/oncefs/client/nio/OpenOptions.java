package io.oncefs.client.nio;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;

/** The options with which a file is opened, checked against what OnceFS can do. */
record OpenOptions(
    boolean write,
    boolean append,
    boolean truncate,
    boolean create,
    boolean createNew,
    boolean sync) {
  static OpenOptions of(Set<? extends OpenOption> options) {
    for (OpenOption each : options) {
      Objects.requireNonNull(each, "option");
      if (each == DELETE_ON_CLOSE
          || !(each instanceof StandardOpenOption || each instanceof LinkOption)) {
        throw new UnsupportedOperationException("OnceFS does not support " + each);
      }
    }
    boolean append = options.contains(APPEND);
    boolean write = append || options.contains(WRITE);
    boolean truncate = options.contains(TRUNCATE_EXISTING);
    if (append && (truncate || options.contains(READ))) {
      throw new IllegalArgumentException(
          "APPEND cannot be combined with READ or TRUNCATE_EXISTING");
    }
    if (write && options.contains(READ)) {
      throw new UnsupportedOperationException("OnceFS cannot read and write through one channel");
    }
    return new OpenOptions(
        write,
        append,
        truncate,
        options.contains(CREATE),
        options.contains(CREATE_NEW),
        options.contains(SYNC) || options.contains(DSYNC));
  }
}
