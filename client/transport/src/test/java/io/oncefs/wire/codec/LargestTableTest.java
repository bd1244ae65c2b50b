package io.oncefs.wire.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;
import io.oncefs.wire.proto.WriterTableProto;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that a writer table within its limits fits in one message, so that it can always move to
 * the next chunk.
 */
class LargestTableTest {
  /** An allowance for the rest of the message: the chunk's description and the framing. */
  private static final int ENVELOPE_BYTES = 1 << 20;

  /** The longest names that the maximum number of writers can have. */
  private static final int NAME_BYTES = Limits.WRITER_IDS_BYTES_MAX / Limits.WRITERS_PER_FILE_MAX;

  @Test
  void theLargestTableFitsIntoOneMessage() throws MalformedMessage {
    List<WriterRow> rows = new ArrayList<>();
    int left = Limits.TABLE_RESULTS_MAX;
    for (int writer = 0; writer < Limits.WRITERS_PER_FILE_MAX; writer++) {
      int results = Math.min(left, Limits.WRITER_WINDOW_MAX);
      left -= results;
      rows.add(row(writer, results));
    }
    assertEquals(0, left);
    WriterTable largest = new WriterTable(new WriterEpoch(Long.MAX_VALUE), rows);
    byte[] message = WriterCodec.write(largest).toByteArray();
    assertTrue(
        message.length + ENVELOPE_BYTES < Limits.MESSAGE_BYTES_MAX, message.length + " bytes");
    DecodedSizeEstimator.of(WriterTableProto.getDescriptor()).check(message);
  }

  private static WriterRow row(int writer, int results) {
    String name = String.format("%0" + NAME_BYTES + "d", writer);
    List<RecordedResult> recorded = new ArrayList<>(results);
    for (int i = 0; i < results; i++) {
      recorded.add(
          new RecordedResult(
              RecordKind.APPEND,
              Long.MAX_VALUE - results + i,
              Long.MAX_VALUE,
              Limits.RECORD_BYTES_MAX,
              -1));
    }
    return new WriterRow(
        WriterId.named(name),
        WriterRow.Life.ACTIVE,
        new WriterEpoch(Long.MAX_VALUE),
        -1,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        new ChunkId(Long.MAX_VALUE),
        recorded,
        Long.MAX_VALUE);
  }
}
