package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.connector.base.source.reader.SingleThreadMultiplexSourceReaderBase;
import org.apache.flink.core.io.InputStatus;

/** Emits the records of one subtask, and tracks the position after the last one of each split. */
@SuppressWarnings("try") // Flink's close() declares any exception.
final class FileSourceReader<T>
    extends SingleThreadMultiplexSourceReaderBase<
        Fetched, T, FileSplit, FileSourceReader.Progress> {

  /** Precedes every real timestamp, and does not overflow if an operator subtracts a delay. */
  private static final Watermark FIRST_WATERMARK = new Watermark(Long.MIN_VALUE / 2);

  /** The splits that were added since the last poll. */
  private final List<String> added = new ArrayList<>();

  /** The mutable state of a split. */
  static final class Progress {
    private final long endOffset;
    private InputPosition position;

    private Progress(FileSplit split) {
      this.endOffset = split.endOffset();
      this.position = split.position();
    }
  }

  FileSourceReader(SourceSettings settings, RecordDecoder<T> decoder, SourceReaderContext context) {
    super(
        () -> new FileSplitReader(settings),
        (fetched, output, progress) -> {
          if (fetched.record() != null) {
            decoder.emit(fetched.record(), output);
          } else {
            // Flink has counted this change of position as a record.
            context.metricGroup().getIOMetricGroup().getNumRecordsInCounter().dec();
          }
          progress.position = fetched.next();
        },
        context.getConfiguration(),
        context);
  }

  /**
   * Gives each new split a watermark before it polls. Flink counts a subtask's splits as idle until
   * their combined watermark first advances, which one quiet file prevents. With {@code
   * withIdleness}, the other subtasks would then overtake the backlog of this one.
   */
  @Override
  public InputStatus pollNext(ReaderOutput<T> output) throws Exception {
    if (!added.isEmpty()) {
      added.forEach(each -> output.createOutputForSplit(each).emitWatermark(FIRST_WATERMARK));
      added.clear();
    }
    return super.pollNext(output);
  }

  @Override
  protected Progress initializedState(FileSplit split) {
    added.add(split.splitId());
    return new Progress(split);
  }

  @Override
  protected FileSplit toSplitType(String splitId, Progress progress) {
    return new FileSplit(progress.position, progress.endOffset);
  }

  @Override
  protected void onSplitFinished(Map<String, Progress> finished) {}
}
