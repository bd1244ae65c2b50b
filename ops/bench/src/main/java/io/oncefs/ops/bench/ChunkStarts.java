package io.oncefs.ops.bench;

import java.io.IOException;

/** Looks up where the chunks of a file begin. */
public interface ChunkStarts {
  /** Returns the file offset of each chunk, in ascending order. */
  long[] of(String path) throws IOException, InterruptedException;
}
