package io.oncefs.client;

import io.oncefs.client.consume.CursorPaths;
import io.oncefs.client.consume.cursor.ConsumerLag;
import io.oncefs.client.consume.cursor.ConsumerReset;
import io.oncefs.client.consume.cursor.ConsumerSession;
import io.oncefs.client.consume.cursor.CursorSettings;
import io.oncefs.client.consume.input.InputContext;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Printable;
import io.oncefs.runtime.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists named consumers and moves their positions. It is thread-safe.
 *
 * <p>A consumer is its cursor file, so deleting that file removes it. A reset is a commit: running
 * processes of the consumer discard what they have not committed, and continue at the new position.
 */
public final class Consumers {
  private static final Logger LOG = LoggerFactory.getLogger(Consumers.class);

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final DirectoryLister listing;
  private final Clock clock;
  private final CursorSettings cursorSettings;

  Consumers(
      ClusterSession session,
      NamespaceClient namespace,
      DirectoryLister listing,
      Clock clock,
      WriterSettings writerSettings) {
    this.session = session;
    this.namespace = namespace;
    this.listing = listing;
    this.clock = clock;
    this.cursorSettings = CursorSettings.defaults(writerSettings);
  }

  RecordConsumer open(String name, String path, ConsumerOptions options) throws OnceFsException {
    String cursor = cursorOf(name, path, options);
    SerialCalls calls = new SerialCalls(options.skipListener());
    ConsumerSession consumer =
        ExceptionMapper.await(
            ConsumerSession.open(
                calls.reporting(context(options)),
                TextChecks.path(path),
                cursor,
                cursorSettings,
                !options.requiresCursor()));
    consumer.startWarnings().forEach(options.startListener());
    if (!options.hasFixedPolls()) {
      consumer.growPolls();
    }
    if (consumer.isNew()) {
      LOG.info("{} had no position, so the consumer starts as a new one", Printable.of(cursor));
    }
    return new RecordConsumer(consumer, calls);
  }

  RecordInput input(String path, ConsumerOptions options) throws OnceFsException {
    return new RecordInput(context(options), TextChecks.path(path), options);
  }

  private InputContext context(ConsumerOptions options) throws OnceFsException {
    return ExceptionMapper.await(InputContext.open(session, clock, options.settings(), skip -> {}));
  }

  /**
   * Returns the path of the cursor file that {@link OnceFs#consumer(String, String,
   * ConsumerOptions)} uses for these arguments.
   *
   * @throws InvalidArgument if the name is invalid
   * @throws NotFound if the input does not exist, and the options name no cursor directory
   */
  public String cursorOf(String name, String path, ConsumerOptions options) throws OnceFsException {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidArgument(
          "a consumer's name has 1 to 100 of the characters A-Z, a-z, 0-9, '.', '_' and '-', and"
              + " begins with a letter or a digit");
    }
    return CursorPaths.child(cursorDirectory(path, options), name);
  }

  private String cursorDirectory(String path, ConsumerOptions options) throws OnceFsException {
    if (!options.chosenCursorDirectory().isEmpty()) {
      return TextChecks.path(options.chosenCursorDirectory());
    }
    try {
      return CursorPaths.defaultDirectory(path, namespace.status(path).directory());
    } catch (NotFound missing) {
      // A file that is being rotated still has its cursors.
      try {
        return namespace.status(CursorPaths.defaultDirectory(path, false)).path();
      } catch (NotFound | InvalidArgument none) {
        throw missing;
      }
    }
  }

  /**
   * Lists the consumers of the whole cluster, sorted by cursor. After a failover, a consumer is
   * included once it has been polled on this cluster.
   *
   * @throws PermissionDenied if the caller is not an administrator
   */
  public List<ConsumerInfo> list() throws OnceFsException {
    return measure(ExceptionMapper.await(ConsumerLag.findCursors(session::ask)));
  }

  /**
   * Lists the consumers whose cursors are in the options' directory, or else in the default
   * directory of an input. They are sorted by name.
   *
   * @throws NotFound if the input does not exist, and the options name no cursor directory
   */
  public List<ConsumerInfo> list(String path, ConsumerOptions options) throws OnceFsException {
    String directory = cursorDirectory(path, options);
    List<String> cursors = new ArrayList<>();
    try {
      listing.forEach(
          directory,
          each -> {
            if (!each.directory() && NAME.matcher(each.name()).matches()) {
              cursors.add(each.path());
            }
          });
    } catch (NotFound none) {
      return List.of();
    }
    return measure(cursors);
  }

  private List<ConsumerInfo> measure(List<String> cursors) throws OnceFsException {
    if (cursors.isEmpty()) {
      return List.of();
    }
    return ExceptionMapper.await(ConsumerLag.of(context(ConsumerOptions.DEFAULT), cursors)).stream()
        .map(each ->
            new ConsumerInfo(
                each.name(),
                each.input(),
                each.cursor(),
                each.files(),
                each.lagBytes(),
                each.retentionUsed(),
                Instant.ofEpochMilli(each.committedMillis()),
                each.problem(),
                each.skipped().count(),
                each.skipped().bytes(),
                each.skipped().last()))
        .toList();
  }

  /**
   * Moves a consumer to the first readable offset of every file.
   *
   * @param cursor see {@link #cursorOf}
   * @param input the file or directory that it reads
   * @throws InvalidArgument if the cursor is that of another input
   * @throws NotFound if the consumer does not exist
   */
  public void resetToStart(String cursor, String input) throws OnceFsException {
    resetTo(cursor, input, StartPosition.BEGINNING);
  }

  /** Moves a consumer past the existing records of every file. See {@link #resetToStart}. */
  public void resetToEnd(String cursor, String input) throws OnceFsException {
    resetTo(cursor, input, StartPosition.END);
  }

  /**
   * Moves a consumer, backwards or forwards, to where a new one would start in every file. See
   * {@link #resetToStart}.
   *
   * @return the {@linkplain ConsumerOptions#onStartWarning warnings} about a time
   * @throws InvalidArgument if the time is ambiguous, or more than a minute in the future
   */
  public List<String> resetTo(String cursor, String input, StartPosition start)
      throws OnceFsException {
    return reset(cursor, input, new ConsumerReset.ToStart(start.start()));
  }

  /**
   * Moves a consumer in one file. It is not checked that a record begins at the offset.
   *
   * @throws InvalidArgument if the offset is neither readable nor the end of the file
   * @throws NotFound if the consumer does not exist, or does not read the file
   */
  public void resetToOffset(String cursor, String input, String file, long offset)
      throws OnceFsException {
    reset(cursor, input, new ConsumerReset.ToOffset(file, offset));
  }

  /**
   * Moves only the positions that are lost, as {@link ConsumerOptions#skipLost} would.
   *
   * @return a description of each loss
   * @throws NotFound if the consumer does not exist
   */
  public List<String> skipLost(String cursor, String input) throws OnceFsException {
    return reset(cursor, input, new ConsumerReset.PastLosses());
  }

  /**
   * Lets a consumer continue with a cursor that was copied, restored, moved or truncated, or whose
   * input was renamed or restored. Each file gets the position of the file that it was copied from,
   * or that had its path. Records that were committed after the cursor was copied come again.
   *
   * @param dryRun whether to change nothing
   * @return a description of each position
   * @throws NotFound if the consumer or the input does not exist
   */
  public List<String> adopt(String cursor, String input, boolean dryRun) throws OnceFsException {
    return reset(cursor, input, new ConsumerReset.Adopt(dryRun));
  }

  private List<String> reset(String cursor, String input, ConsumerReset.Target target)
      throws OnceFsException {
    return ExceptionMapper.await(
        new ConsumerReset(
                context(ConsumerOptions.DEFAULT),
                TextChecks.path(cursor),
                TextChecks.path(input),
                cursorSettings,
                target)
            .run());
  }
}
