package io.oncefs.peers.compare;

import io.oncefs.peers.worker.Slice;

/**
 * The measurement of one side in one pair.
 *
 * @param cpu what the side used in the slice and while it settled
 * @param idleCpuSeconds what the other side used during the slice
 */
record Turn(Slice slice, CpuTimes cpu, double idleCpuSeconds) {
  double cpuPerUnit() {
    return cpu.total() / slice.amount();
  }
}
