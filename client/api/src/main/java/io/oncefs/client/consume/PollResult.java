package io.oncefs.client.consume;

import java.util.ArrayList;
import java.util.List;

/** Collects the records of one poll up to its limits, or only counts them. */
final class PollResult {
  private final long bytesMax;
  private final long recordsMax;
  private final boolean keeps;
  private final List<Delivery> deliveries = new ArrayList<>();
  private long bytes;
  private long records;
  private boolean refused;

  PollResult(long bytesMax, long recordsMax, boolean keeps) {
    this.bytesMax = bytesMax;
    this.recordsMax = recordsMax;
    this.keeps = keeps;
  }

  /** Counts a record of this size if it fits. The first one always does. */
  boolean admit(long size) {
    refused |= !isEmpty() && (size > bytesMax - bytes || records == recordsMax);
    if (!refused) {
      bytes += size;
      records++;
    }
    return !refused;
  }

  void add(Delivery delivery) {
    deliveries.add(delivery);
  }

  boolean keepsRecords() {
    return keeps;
  }

  /** Returns how many bytes may be passed over without finding each record in them. */
  long uncountedBytesMax() {
    return keeps || recordsMax != Long.MAX_VALUE ? 0 : bytesMax - bytes;
  }

  boolean isEmpty() {
    return records == 0;
  }

  boolean isFull() {
    return refused || bytes >= bytesMax || records >= recordsMax;
  }

  long bytes() {
    return bytes;
  }

  List<Delivery> deliveries() {
    return deliveries;
  }
}
