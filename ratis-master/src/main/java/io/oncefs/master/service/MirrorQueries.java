package io.oncefs.master.service;

import io.oncefs.common.Limits;
import io.oncefs.master.core.mirror.EncryptionWarnings;
import io.oncefs.master.core.mirror.IncompleteCopies;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Answers the reads of mirrors on their target cluster. */
final class MirrorQueries {
  private MirrorQueries() {}

  static MasterReply mirrors(RowSource rows, MasterRequest.ListMirrors request, Stamp now) {
    MirrorIndex index = new MirrorIndex(rows);
    if (request.path().isEmpty()) {
      return new MasterReply.Mirrors(
          index.all().stream()
              .sorted(Comparator.comparing(MirrorStatus::phase))
              .limit(Limits.PAGE_MAX)
              .map(each -> asReported(rows, each, now))
              .toList());
    }
    String problem = FilePath.problemWith(request.path());
    if (problem != null) {
      return new MasterReply.Failed(MasterReply.Failed.Code.INVALID, problem);
    }
    MirrorIndex.Enclosing mirror = index.at(request.path());
    return new MasterReply.Mirrors(
        mirror == null
            ? List.of()
            : List.of(
                withIncomplete(
                    rows,
                    asReported(rows, index.status(request.path(), mirror.row()), now),
                    mirror.row())));
  }

  private static MirrorStatus withIncomplete(RowSource rows, MirrorStatus status, MirrorRow row) {
    return status.with(
        status
            .details()
            .withIncomplete(
                new IncompleteCopies(rows).describe(row, MirrorStatus.Details.INCOMPLETE_MAX)));
  }

  /**
   * Adds what is not stored: the time since the last heartbeat, and the warning.
   *
   * @param now its cluster time is 0 on a follower, which has only its wall clock
   */
  static MirrorStatus asReported(RowSource rows, MirrorStatus status, Stamp now) {
    MirrorIndex.Enclosing mirror = Objects.requireNonNull(new MirrorIndex(rows).at(status.path()));
    Stamp renewed = mirror.row().lease().renewed();
    String warning = new EncryptionWarnings(rows, mirror.directory()).describe();
    return status
        .with(status.details().withWarning(warning))
        .silentFor(
            now.clusterTimeMillis() == 0
                ? now.wallMillis() - renewed.wallMillis()
                : now.clusterTimeMillis() - renewed.clusterTimeMillis());
  }

  /**
   * Returns the name that listings of a mirror's directory leave out; null for other directories.
   */
  static @Nullable String stagingName(RowSource rows, FileRow directory) {
    MirrorRow mirror =
        new MirrorIndex(rows).hasMirrors()
            ? rows.rows(MirrorTables.MIRRORS).get(directory.id())
            : null;
    return mirror == null || mirror.phase() == MirrorStatus.Phase.PROMOTED
        ? null
        : mirror.stagingName();
  }

  static MasterReply copies(RowSource rows, MasterRequest.ListCopies request) {
    MirrorIndex index = new MirrorIndex(rows);
    MirrorIndex.Enclosing mirror = index.at(request.path());
    if (mirror == null) {
      return ReplyFactory.failed(MirrorIndex.noMirror(request.path()));
    }
    long id = mirror.row().id();
    if (request.settledToo()) {
      return new MasterReply.Copies(index.copies(id, request.startAfter(), Limits.PAGE_MAX));
    }
    return new MasterReply.Copies(
        request.sources().isEmpty()
            ? index.active(id, request.startAfter(), Limits.PAGE_MAX)
            : request.sources().stream()
                .map(each -> index.copyOf(id, each))
                .filter(Objects::nonNull)
                .toList());
  }
}
