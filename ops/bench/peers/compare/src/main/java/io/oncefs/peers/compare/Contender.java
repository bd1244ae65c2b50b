package io.oncefs.peers.compare;

import io.oncefs.peers.worker.Slice;
import io.oncefs.peers.worker.Work;
import java.io.IOException;
import java.time.Duration;

/** One side of a comparison, as {@link Alternation} drives it. */
interface Contender {
  void open(Work work) throws IOException;

  /** Does the untimed work that the next slice needs. */
  void prepare() throws IOException;

  Slice run(Duration time) throws IOException;

  /**
   * Waits until the work that the last slice left behind is done, so that it does not slow the
   * other side down.
   */
  void settle() throws IOException, InterruptedException;

  void finish() throws IOException;

  CpuTimes cpu() throws IOException;
}
