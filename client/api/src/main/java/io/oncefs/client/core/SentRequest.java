package io.oncefs.client.core;

import java.util.List;

/**
 * The records of one append request.
 *
 * @param number identifies the request to the driver
 * @param round counts the window's restarts. A failure from an earlier round is ignored.
 * @param size the sum of {@link WriterSession#sizeOf} over the records
 */
record SentRequest<T>(
    long number,
    long round,
    List<PendingRecord<T>> records,
    long size,
    long bytes,
    long sentNanos) {
  PendingRecord<T> first() {
    return records.get(0);
  }
}
