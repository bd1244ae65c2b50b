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
final class FileSplitReader implements SplitReader<Fetched, FileSplit> {
  private static final Logger LOG = LoggerFactory.getLogger(FileSplitReader.class);

  /** A poll cannot be woken up, so it is short. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final SourceSettings settings;
  private final OnceFs fs;
  private final List<FileSplit> added = new ArrayList<>();
  private final Map<String, Long> endOffsets = new HashMap<>();

  /** The last position of each assigned split that was passed on for checkpoints. */
  private final Map<String, InputPosition> reported = new HashMap<>();

  private @Nullable RecordReader reader;

  FileSplitReader(SourceSettings settings) {
    this.settings = settings;
    this.fs = settings.connect();
  }

  @Override
  public RecordsWithSplitIds<Fetched> fetch() throws OnceFsException {
    RecordsBySplits.Builder<Fetched> fetched = new RecordsBySplits.Builder<>();
    try {
      RecordReader current = reader();
      for (InputRecord each : current.poll(POLL)) {
        String split = each.next().fileKey();
        fetched.add(split, new Fetched(each, each.next()));
        reported.put(split, each.next());
      }
      addMoves(current, fetched);
      for (InputPosition each : current.takeEnded()) {
        warnIfIncomplete(each);
        reported.remove(each.fileKey());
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

  /**
   * Reports the positions that have changed without a record. A restored job must know which bytes
   * were skipped, and that it has missed nothing in a file that has since left the trash.
   */
  private void addMoves(RecordReader current, RecordsBySplits.Builder<Fetched> fetched) {
    for (InputPosition each : current.positions()) {
      if (!each.equals(reported.put(each.fileKey(), each))) {
        fetched.add(each.fileKey(), new Fetched(null, each));
      }
    }
  }

  private RecordReader reader() throws OnceFsException {
    if (reader == null) {
      reader = fs.records(settings.path(), settings.options()).reader();
    }
    for (FileSplit each : added) {
      reader.assign(each.position(), each.endOffset());
      endOffsets.put(each.splitId(), each.endOffset());
      reported.put(each.splitId(), each.position());
    }
    added.clear();
    return reader;
  }

  private void warnIfIncomplete(InputPosition last) {
    long end = Objects.requireNonNull(endOffsets.remove(last.fileKey()));
    if (end != Long.MAX_VALUE && last.offset() < end) {
      LOG.warn(
          "the bytes from offset {} to {} of '{}' in {} are not read: the last record was"
              + " incomplete when the job started, or the file has since been excluded or lost",
          last.offset(),
          end,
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
