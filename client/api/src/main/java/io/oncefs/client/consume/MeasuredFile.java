package io.oncefs.client.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.RecordEnds;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.FileId;
import java.util.concurrent.CompletableFuture;

/** A measurement, with a reader that never returns bytes of a later revision. */
record MeasuredFile(FileReadSession reader, Measurement measurement) {

  /** Measures a file, also in the trash. The measurement has no ends of uploads. */
  static CompletableFuture<MeasuredFile> open(ClusterSession session, FileId file) {
    return session
        .reader(file)
        .thenCompose(reader -> reader.length().thenCompose(length -> of(session, reader, length)));
  }

  private static CompletableFuture<MeasuredFile> of(
      ClusterSession session, FileReadSession reader, long length) {
    long first = reader.firstOffset();
    // A first offset beyond the length is that of a trim after the measurement.
    return first > length
        ? open(session, reader.file())
        : completedFuture(
            new MeasuredFile(
                reader,
                new Measurement(
                    first, length, reader.revisions(), reader.isFinished(), RecordEnds.NONE)));
  }

  /** Reads the bytes between two offsets. */
  CompletableFuture<byte[]> read(long from, long to) {
    return from == to
        ? completedFuture(new byte[0])
        : reader
            .read(from, (int) (to - from), measurement.length())
            .thenApply(slices -> RecordScanner.joined(new byte[0], slices));
  }
}
