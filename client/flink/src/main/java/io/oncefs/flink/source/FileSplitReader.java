package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import io.oncefs.client.InputRecord;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.RecordReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.connector.base.source.reader.RecordsBySplits;
import org.apache.flink.connector.base.source.reader.RecordsWithSplitIds;
import org.apache.flink.connector.base.source.reader.splitreader.SplitReader;
import org.apache.flink.connector.base.source.reader.splitreader.SplitsChange;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the records of all splits of one subtask. It waits while the cluster is unavailable. */
final class FileSplitReader implements SplitReader<InputRecord, FileSplit> {
  private static final Logger LOG = LoggerFactory.getLogger(FileSplitReader.class);

  /** A poll cannot be woken up, so it is short. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final SourceSettings settings;
  private final OnceFs fs;
  private final List<FileSplit> added = new ArrayList<>();
  private final Map<String, Long> endOffsets = new HashMap<>();
  private @Nullable RecordReader reader;

  FileSplitReader(SourceSettings settings) {
    this.settings = settings;
    this.fs = settings.connect();
  }

  @Override
  public RecordsWithSplitIds<InputRecord> fetch() throws OnceFsException {
    RecordsBySplits.Builder<InputRecord> fetched = new RecordsBySplits.Builder<>();
    try {
      RecordReader current = reader();
      current.poll(POLL).forEach(each -> fetched.add(each.next().fileKey(), each));
      for (InputPosition each : current.takeEnded()) {
        warnIfIncomplete(each);
        fetched.addFinishedSplit(each.fileKey());
      }
    } catch (OnceFsException failed) {
      if (!failed.isRetriable()) {
        throw failed;
      }
      LOG.warn("cannot read {} now: {}", settings.path(), failed.getMessage());
    }
    return fetched.build();
  }

  private RecordReader reader() throws OnceFsException {
    if (reader == null) {
      reader = fs.records(settings.path(), settings.options()).reader();
    }
    for (FileSplit each : added) {
      reader.assign(each.position(), each.endOffset());
      endOffsets.put(each.splitId(), each.endOffset());
    }
    added.clear();
    return reader;
  }

  private void warnIfIncomplete(InputPosition last) {
    long end = Objects.requireNonNull(endOffsets.remove(last.fileKey()));
    if (end != Long.MAX_VALUE && last.offset() < end) {
      LOG.warn(
          "the record at offset {} of '{}' in {} was incomplete when the job started, and is not"
              + " read",
          last.offset(),
          last.name(),
          settings.path());
    }
  }

  @Override
  public void handleSplitsChanges(SplitsChange<FileSplit> change) {
    added.addAll(change.splits());
  }

  @Override
  public void wakeUp() {}

  @Override
  public void close() {
    fs.close();
  }
}
