package io.oncefs.client.consume.input;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Framing;
import io.oncefs.client.consume.Measurement;
import io.oncefs.client.consume.RecordBoundary;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.Steps;
import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.client.session.read.TimeSeek;
import io.oncefs.common.FileId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.Revisions;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the record of one file at which to read from an instant on.
 *
 * <p>The file is measured before the seek, and the result lies within that measurement. So a reader
 * that relies on the measurement notices every later truncation below the result, including one
 * during the seek.
 */
public final class RecordSeek {
  private static final int ATTEMPTS_MAX = 5;
  private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);
  private static final Set<Failure.Kind> CHANGED =
      Set.of(Failure.Kind.TRIMMED, Failure.Kind.TRUNCATED);

  /**
   * The result.
   *
   * @param revisions those of the bytes before the offset
   * @param trimmed whether bytes of that time may have been trimmed
   * @param approximate whether the offset may be much earlier than was asked
   */
  public record Found(long offset, Revisions revisions, boolean trimmed, boolean approximate) {}

  private final ClusterSession session;
  private final String path;
  private final long millis;
  private final @Nullable Framing framing;

  /**
   * Prepares a seek.
   *
   * @param path the file's last known path
   * @param framing null to start between two appends, whatever they hold
   */
  public RecordSeek(ClusterSession session, String path, Instant since, @Nullable Framing framing) {
    this.session = session;
    this.path = path;
    this.millis = millisOf(since);
    this.framing = framing;
  }

  /** Rounds down, and accepts instants that no clock shows. */
  static long millisOf(Instant instant) {
    return instant.isBefore(Instant.EPOCH)
        ? 0
        : (instant.isAfter(LATEST) ? LATEST : instant).toEpochMilli();
  }

  /** Seeks for a reader, which from now on fails if the file is cut below its present length. */
  public CompletableFuture<Found> in(FileReadSession reader) {
    return attempt(() -> MeasuredFile.of(reader), ATTEMPTS_MAX);
  }

  CompletableFuture<Found> in(FileId file) {
    return attempt(() -> MeasuredFile.open(session, file), ATTEMPTS_MAX);
  }

  private CompletableFuture<Found> attempt(
      Supplier<CompletableFuture<MeasuredFile>> measure, int attemptsLeft) {
    CompletableFuture<Found> found = measure.get().thenCompose(this::onMeasured);
    return attemptsLeft == 1
        ? found
        : Steps.recover(found, CHANGED, () -> attempt(measure, attemptsLeft - 1));
  }

  private CompletableFuture<Found> onMeasured(MeasuredFile file) {
    return session.seek(file.reader().file(), millis).thenCompose(append -> onAppend(file, append));
  }

  private CompletableFuture<Found> onAppend(MeasuredFile file, TimeSeek.Found append) {
    Measurement before = file.measurement();
    long first = Math.max(before.firstOffset(), append.layout().firstOffset());
    long offset = Math.min(append.offset(), before.length());
    if (offset < first) {
      return Steps.fail(Failure.Kind.TRIMMED, path + " was trimmed during the seek; try again");
    }
    return boundary(file, first, offset)
        .thenApply(record ->
            new Found(
                record.offset(),
                before.revisions(),
                append.trimmed(),
                append.approximate() || record.malformed()));
  }

  private CompletableFuture<RecordBoundary.Found> boundary(
      MeasuredFile file, long first, long offset) {
    Framing records = framing;
    if (records == null || offset == first) {
      return completedFuture(new RecordBoundary.Found(offset, false));
    }
    Measurement before = file.measurement();
    return uploadEnds(file.reader().file())
        .thenApply(ends ->
            new Measurement(first, before.length(), before.revisions(), before.finished(), ends))
        .thenCompose(measured -> RecordBoundary.atOrBefore(offset, records, measured, file::read));
  }

  private CompletableFuture<RecordEnds> uploadEnds(FileId file) {
    return Steps.unless(
            InputPath.ABSENT,
            session.ask(new MasterRequest.GetProperties(path, file), MasterReply.Properties.class))
        .thenApply(reply -> reply.map(each -> each.properties().attributes()).orElse(List.of()))
        .thenApply(
            attributes -> RecordEnds.parse(FileLookup.valueOf(RecordEnds.ATTRIBUTE, attributes)));
  }
}
