package io.oncefs.master.tables;

/** Reads the committed raw rows as of one point in time. Thread-safe. */
public interface ByteView extends ByteReader, AutoCloseable {
  AppliedPosition position();

  @Override
  void close();
}
