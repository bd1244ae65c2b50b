package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import java.util.Map;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.connector.base.source.reader.SingleThreadMultiplexSourceReaderBase;

/** Emits the records of one subtask, and tracks the position after the last one of each split. */
@SuppressWarnings("try") // Flink's close() declares any exception.
final class FileSourceReader<T>
    extends SingleThreadMultiplexSourceReaderBase<
        Fetched, T, FileSplit, FileSourceReader.Progress> {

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
          }
          progress.position = fetched.next();
        },
        context.getConfiguration(),
        context);
  }

  @Override
  protected Progress initializedState(FileSplit split) {
    return new Progress(split);
  }

  @Override
  protected FileSplit toSplitType(String splitId, Progress progress) {
    return new FileSplit(progress.position, progress.endOffset);
  }

  @Override
  protected void onSplitFinished(Map<String, Progress> finished) {}
}
