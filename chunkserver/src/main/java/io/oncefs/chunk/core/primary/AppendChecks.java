package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.TransactionBatch;
import org.jspecify.annotations.Nullable;

/** Validates an append request without looking at any state. Returns null if it is valid. */
final class AppendChecks {
  private AppendChecks() {}

  static @Nullable Refused validate(Append request) {
    int count = request.records().size();
    if (count < 1 || count > Limits.BATCH_RECORDS_MAX) {
      return Refusals.invalid("an append has 1 to " + Limits.BATCH_RECORDS_MAX + " records");
    }
    if (request.writer().isNamed() == (request.epoch().value() == 0)) {
      return Refusals.invalid(
          "a named writer needs an epoch, and an anonymous writer must use epoch 0");
    }
    if (request.writer().equals(TransactionBatch.WRITER)) {
      return Refusals.invalid("this writer id is reserved for transactions");
    }
    if (request.previousSequence() < 0 || request.ackedThrough() < 0) {
      return Refusals.invalid("a sequence must not be negative");
    }
    long previous = request.previousSequence();
    for (AppendRecord each : request.records()) {
      if (each.sequence() <= previous) {
        return Refusals.invalid("seq " + each.sequence() + " does not follow " + previous);
      }
      if (each.ifLength() < AppendRecord.ANY_LENGTH) {
        return Refusals.invalid("a file is never " + each.ifLength() + " bytes long");
      }
      if (each.bytes().crc32c() != each.crc32c()) {
        return Refusals.damaged(each.sequence());
      }
      previous = each.sequence();
    }
    return null;
  }
}
