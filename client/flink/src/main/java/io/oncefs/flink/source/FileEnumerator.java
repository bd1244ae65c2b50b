package io.oncefs.flink.source;

import io.oncefs.client.InputPosition;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.RecordInput;
import io.oncefs.client.RecordReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SplitsAssignment;
import org.apache.flink.util.FlinkRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the input, and gives each new file to a reader as one split. */
final class FileEnumerator implements SplitEnumerator<FileSplit, EnumeratorState> {
  private static final Logger LOG = LoggerFactory.getLogger(FileEnumerator.class);

  private final SourceSettings settings;
  private final SplitEnumeratorContext<FileSplit> context;
  private final OnceFs fs;

  /** By file key. A file stays here for good, so that it is not read again if it comes back. */
  private final Map<String, InputPosition> known = new LinkedHashMap<>();

  /** The splits that wait for their readers, by subtask. */
  private final Map<Integer, List<FileSplit>> unassigned = new HashMap<>();

  private boolean started;
  private int nextReader;

  /**
   * The files that listings have found, for the thread that lists. It is null before the first
   * listing, and may be ahead of {@link #known}.
   */
  private volatile @Nullable List<InputPosition> listed;

  FileEnumerator(
      SourceSettings settings, SplitEnumeratorContext<FileSplit> context, EnumeratorState state) {
    this.settings = settings;
    this.context = context;
    this.fs = settings.connect();
    this.started = state.started();
    this.listed = state.started() ? state.known() : null;
    state.known().forEach(each -> known.put(each.fileKey(), each));
    state.unassigned().forEach(this::enqueue);
  }

  @Override
  public void start() {
    if (!settings.renamedFrom().equals(settings.path())) {
      requireRenamed();
    }
    if (!settings.bounded()) {
      context.callAsync(this::list, this::onListed, 0, settings.discoveryInterval().toMillis());
    } else if (!started) {
      context.callAsync(this::listWithEnds, this::onListed);
    }
  }

  private void requireRenamed() {
    List<InputPosition> files = List.copyOf(known.values());
    try {
      if (fs.records(settings.renamedFrom(), settings.options()).containsAny(files)
          && !fs.records(settings.path(), settings.options()).containsAny(files)) {
        throw new FlinkRuntimeException(
            settings.renamedFrom()
                + " was not renamed, because it still has the files of this state. To read another"
                + " input, start the job without this state");
      }
    } catch (OnceFsException failed) {
      throw new FlinkRuntimeException("cannot check renamedFrom: " + failed.getMessage(), failed);
    }
  }

  private List<FileSplit> list() throws OnceFsException {
    RecordInput input = fs.records(settings.path(), settings.options());
    List<InputPosition> before = listed;
    List<InputPosition> positions = before == null ? input.start() : input.discover(before);
    listed =
        before == null ? positions : Stream.concat(before.stream(), positions.stream()).toList();
    return positions.stream().map(each -> new FileSplit(each, Long.MAX_VALUE)).toList();
  }

  private List<FileSplit> listWithEnds() throws OnceFsException {
    RecordInput input = fs.records(settings.path(), settings.options());
    RecordReader reader = input.follow(input.start());
    reader.stopAtEnd();
    return reader.positions().stream()
        .map(each -> new FileSplit(each, reader.knownLength(each)))
        .toList();
  }

  private void onListed(List<FileSplit> added, @Nullable Throwable thrown) {
    if (thrown instanceof OnceFsException failed && failed.isRetriable() && !settings.bounded()) {
      LOG.warn("cannot list {} now: {}", settings.path(), failed.getMessage());
      return;
    } else if (thrown != null) {
      throw new FlinkRuntimeException(
          "cannot list " + settings.path() + ": " + thrown.getMessage(), thrown);
    }
    requireNoCopies(added);
    for (FileSplit each : added) {
      known.put(each.splitId(), each.position());
      enqueue(each);
    }
    started = true;
    context.registeredReaders().keySet().forEach(this::assign);
  }

  /** After a failover every file has a new id, and would be read again from its start. */
  private void requireNoCopies(List<FileSplit> added) {
    if (added.isEmpty() || known.isEmpty()) {
      return;
    }
    InputPosition earlier = known.values().iterator().next();
    Set<Long> originals =
        known.values().stream().map(InputPosition::originalId).collect(Collectors.toSet());
    for (FileSplit each : added) {
      InputPosition file = each.position();
      if (!file.isOnClusterOf(earlier)
          || (file.originalId() != file.fileId() && originals.contains(file.originalId()))) {
        throw new FlinkRuntimeException(
            "the state of this source is for other files than those in "
                + settings.path()
                + "; a job cannot continue on a mirror or another cluster. Start the job without"
                + " this state");
      }
    }
  }

  private void enqueue(FileSplit split) {
    nextReader %= context.currentParallelism();
    unassigned.computeIfAbsent(nextReader++, subtask -> new ArrayList<>()).add(split);
  }

  private void assign(int subtask) {
    List<FileSplit> splits = unassigned.remove(subtask);
    if (splits != null) {
      context.assignSplits(new SplitsAssignment<>(Map.of(subtask, splits)));
    }
    if (settings.bounded() && started) {
      context.signalNoMoreSplits(subtask);
    }
  }

  @Override
  public void addReader(int subtask) {
    assign(subtask);
  }

  /** They go to the same subtask once it has restarted, because the others may have finished. */
  @Override
  public void addSplitsBack(List<FileSplit> splits, int subtask) {
    if (!splits.isEmpty()) {
      unassigned.computeIfAbsent(subtask, added -> new ArrayList<>()).addAll(splits);
    }
    if (context.registeredReaders().containsKey(subtask)) {
      assign(subtask);
    }
  }

  /** Readers get their splits without asking. */
  @Override
  public void handleSplitRequest(int subtask, @Nullable String host) {}

  @Override
  public EnumeratorState snapshotState(long checkpoint) {
    return new EnumeratorState(
        started,
        List.copyOf(known.values()),
        unassigned.values().stream().flatMap(List::stream).toList());
  }

  @Override
  public void close() {
    fs.close();
  }
}
