package io.oncefs.client.consume.input;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.consume.Measurement;
import io.oncefs.client.consume.Position;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.PositionRule.Evidence;
import io.oncefs.client.core.PositionRule.Mark;
import io.oncefs.client.core.PositionRule.Verdict;
import io.oncefs.client.core.Reason;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.client.core.RestoreMark;
import io.oncefs.client.session.SharedChunks;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.FileId;
import io.oncefs.common.IdGaps;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers one {@link Probe}. */
public final class FileLookup {
  private static final Set<Failure.Kind> UNREACHABLE =
      Set.of(Failure.Kind.NOT_FOUND, Failure.Kind.PERMISSION_DENIED);

  /** An edit can remove the bytes that a lookup compares. The file is then measured again. */
  private static final Set<Failure.Kind> CHANGED =
      Set.of(Failure.Kind.TRIMMED, Failure.Kind.TRUNCATED);

  private static final int ATTEMPTS_MAX = 4;

  private static final long SALVAGE_PAUSE_NANOS = 200_000_000;

  private final InputContext context;
  private final Probe probe;
  private final FileId id;
  private final long millis;

  private @Nullable FileStatus status;
  private boolean deleted;
  private int attempts;
  private @Nullable MeasuredFile file;

  public FileLookup(InputContext context, Probe probe) {
    this.context = context;
    this.probe = probe;
    this.id = probe.position().file();
    this.millis = context.clock().wallMillis();
  }

  /** Returns the file, once it was found to be {@link Probe.Measured}. */
  public MeasuredFile file() {
    return requireNonNull(file);
  }

  /** Returns the finding. An expected failure is a finding too. */
  public CompletableFuture<Probe.Finding> run() {
    if (probe.position().key().cluster() != context.cluster()) {
      return completedFuture(
          new Probe.Failed(Failure.of(Failure.Kind.NOT_FOUND, "the file is on another cluster")));
    }
    return (probe.scope() == Probe.Scope.MEASURE ? measure() : locate())
        .exceptionally(this::onFailure);
  }

  /** Measures a file that need not be located, and fails if that fails. */
  public CompletableFuture<Probe.Measured> measureListed() {
    return measure().thenApply(Probe.Measured.class::cast);
  }

  private Probe.Finding onFailure(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return deleted && failure.kind() == Failure.Kind.PERMISSION_DENIED
        ? new Probe.Hidden()
        : new Probe.Failed(failure);
  }

  private CompletableFuture<Probe.Finding> locate() {
    return Steps.unless(
            InputPath.ABSENT,
            context.session().ask(new MasterRequest.StatFile(id), MasterReply.Status.class))
        .thenCompose(this::onLocated);
  }

  private CompletableFuture<Probe.Finding> onLocated(Optional<MasterReply.Status> reply) {
    status = reply.map(MasterReply.Status::status).orElse(null);
    deleted = status == null;
    return status != null && probe.scope() == Probe.Scope.LOCATE
        ? completedFuture(new Probe.Located(status))
        : measure();
  }

  private CompletableFuture<Probe.Finding> measure() {
    CompletableFuture<Probe.Finding> finding =
        MeasuredFile.open(context.session(), id)
            .thenCompose(this::readAttributes)
            .thenCompose(this::onAttributes);
    return ++attempts < ATTEMPTS_MAX ? Steps.recover(finding, CHANGED, this::measure) : finding;
  }

  /** The attributes are read after the length, so they have every end that precedes it. */
  private CompletableFuture<List<Attribute>> readAttributes(MeasuredFile measured) {
    file = measured;
    long length = measured.measurement().length();
    if (probe.bound() == 0
        && length == probe.position().offset()
        && probe.position().isWithin(length, measured.measurement().revisions())) {
      return completedFuture(List.of());
    }
    MasterRequest get =
        new MasterRequest.GetProperties(status == null ? probe.path() : status.path(), id);
    return Steps.unless(InputPath.ABSENT, context.session().ask(get, MasterReply.Properties.class))
        .thenCompose(
            reply -> reply.map(this::onProperties).orElseGet(() -> completedFuture(List.of())));
  }

  /** Bytes are not lost while the salvage may bring them back, or may have done so just now. */
  private CompletableFuture<List<Attribute>> onProperties(MasterReply.Properties reply) {
    long length = file().measurement().length();
    Revisions revisions = file().measurement().revisions();
    boolean isShort = length < Math.max(probe.position().offset(), probe.bound());
    boolean isRestored = revisions.pending() || IdGaps.isRestoreBetween(0, revisions.latest());
    boolean hasChanged =
        reply.status().sealedLength() > length || !reply.status().revisions().equals(revisions);
    if (!isShort || !(reply.awaitsSalvage() || (isRestored && hasChanged))) {
      return completedFuture(reply.properties().attributes());
    }
    // The pause keeps a caller that retries at once from flooding the masters.
    return context
        .session()
        .pause(SALVAGE_PAUSE_NANOS)
        .thenCompose(paused ->
            Steps.fail(
                Failure.Kind.UNAVAILABLE,
                probe.path()
                    + " lacks its end after a restore; try again when `oncefs metadata report`"
                    + " says that the salvage is complete"));
  }

  private CompletableFuture<Probe.Finding> onAttributes(List<Attribute> attributes) {
    Measurement measurement =
        file().measurement().with(RecordEnds.parse(valueOf(RecordEnds.ATTRIBUTE, attributes)));
    return restoredLength(attributes, measurement)
        .thenCombine(
            evidence(measurement),
            (restored, evidence) ->
                new Probe.Measured(
                    status,
                    measurement,
                    millis,
                    Math.min(restored, measurement.length()),
                    evidence));
  }

  /** Fetches the chunks and the checksum, unless the revisions alone settle the position. */
  private CompletableFuture<Evidence> evidence(Measurement measurement) {
    Position position = probe.position();
    Verdict verdict = position.judge(measurement.length(), measurement.revisions(), Evidence.NONE);
    if (verdict.isSame() || verdict.kind() == Verdict.Kind.CUT) {
      return completedFuture(Evidence.NONE);
    }
    Mark reach = position.history().reach();
    // The earlier chunks show that salvaged ones were written after the reach.
    long from = reach.equals(Mark.NONE) ? Math.max(0, verdict.end() - 1) : 0;
    return chunks(from, position.mark().max(reach).offset(), new ArrayList<>())
        .thenCombine(
            file().matches(position),
            (listed, same) ->
                Evidence.of(id, listed.layoutOrPlain(), listed.chunks(), 0, !same.orElse(true)));
  }

  private CompletableFuture<MasterReply.Chunks> chunks(long from, long to, List<ChunkInfo> all) {
    return context
        .session()
        .ask(
            new MasterRequest.ListChunks(id, from, Limits.PAGE_MAX, true), MasterReply.Chunks.class)
        .thenCompose(this::requireUnedited)
        .thenCompose(page -> {
          all.addAll(page.chunks());
          long end = all.isEmpty() ? to : all.get(all.size() - 1).end();
          return page.complete() || end >= to || end <= from
              ? completedFuture(new MasterReply.Chunks(all, true, page.layout(), null))
              : chunks(end, to, all);
        });
  }

  /** A listing after an edit may lack a chunk that the measured file had. */
  private CompletableFuture<MasterReply.Chunks> requireUnedited(MasterReply.Chunks page) {
    FileLayout layout = page.layoutOrPlain();
    if (layout.truncations().count() != file().reader().reportedTruncations()) {
      return edited(Failure.Kind.TRUNCATED, "truncated");
    }
    return layout.firstOffset() == file().measurement().firstOffset()
        ? completedFuture(page)
        : edited(Failure.Kind.TRIMMED, "trimmed");
  }

  private <T> CompletableFuture<T> edited(Failure.Kind kind, String how) {
    return OperationFailed.future(
        Failure.of(kind, probe.path() + " was " + how + " during a lookup")
            .because(new Reason.InputLost(probe.path())));
  }

  /** A file is restored if it is marked so, or if it shares chunks with a file that it replaces. */
  private CompletableFuture<Long> restoredLength(
      List<Attribute> attributes, Measurement measurement) {
    List<FileId> predecessors = probe.predecessors();
    if (predecessors == null) {
      return completedFuture(0L);
    }
    long marked =
        RestoreMark.restoredLength(
            valueOf(RestoreMark.ATTRIBUTE, attributes), probe.position().originalId());
    if (marked > 0) {
      return completedFuture(measurement.revisions().sharedWith(Revisions.NONE, marked));
    }
    return Steps.map(predecessors, each -> Steps.unless(UNREACHABLE, sharedLength(each)))
        .thenApply(lengths -> lengths.stream().flatMap(Optional::stream).reduce(0L, Math::max));
  }

  private CompletableFuture<Long> sharedLength(FileId predecessor) {
    return MeasuredFile.open(context.session(), predecessor)
        .thenApply(earlier ->
            Math.max(earlier.measurement().firstOffset(), file().measurement().firstOffset()))
        .thenCompose(from ->
            SharedChunks.end(context.session(), id, predecessor, from)
                .thenApply(end -> end > from ? end : 0));
  }

  static Slice valueOf(String name, List<Attribute> attributes) {
    return attributes.stream()
        .filter(each -> each.name().equals(name))
        .map(Attribute::value)
        .findAny()
        .orElse(Slice.EMPTY);
  }
}
