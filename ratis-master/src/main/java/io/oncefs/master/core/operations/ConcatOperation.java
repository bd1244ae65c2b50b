package io.oncefs.master.core.operations;

import io.oncefs.common.Limits;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.chunks.Tails;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Moves the extents of other files to the end of a file, makes it final, or both. */
final class ConcatOperation implements PathOperation<Concat> {
  @Override
  public List<Removal> removes(Concat change) {
    return change.sources().stream()
        .<Removal>map(each -> new Removal.Entry("concatenate and remove", each, false, null))
        .toList();
  }

  @Override
  public List<String> paths(Concat change) {
    return Stream.concat(Stream.of(change.path()), change.sources().stream()).toList();
  }

  @Override
  public boolean needsFile() {
    return true;
  }

  @Override
  public @Nullable String problemWith(Concat change) {
    if (change.sources().isEmpty() && !change.finish()) {
      return "concat needs at least one source";
    }
    Set<String> seen = new HashSet<>();
    for (String source : change.sources()) {
      if (source.equals(change.path())) {
        return "a file cannot be concatenated with itself: " + source;
      }
      if (!seen.add(source)) {
        return "a source is named twice: " + source;
      }
    }
    return null;
  }

  @Override
  public Result apply(Concat change, FileRow target, OperationContext context, Stamp now) {
    if (target.edits().access() != Access.WRITABLE) {
      return change.sources().isEmpty()
          ? OperationContext.status(change.path(), target)
          : Tails.notWritable(target, change.path());
    }
    List<FileRow> sources = new ArrayList<>();
    for (String path : change.sources()) {
      PathWalk walk = context.walk(path);
      Refused refusal = OperationContext.unlessFile(walk);
      if (refusal != null) {
        return refusal;
      }
      sources.add(walk.deepest());
    }
    if (sources.stream().mapToLong(FileRow::chunks).sum() > Limits.EXTENTS_PER_CHANGE_MAX) {
      return OperationContext.tooManyExtents("concatenate fewer files at once");
    }
    Result blocked = context.awaitEnds(Stream.concat(Stream.of(target), sources.stream()).toList());
    if (blocked != null) {
      return blocked;
    }
    Namespace namespace = context.namespace();
    Usage added = new Usage(0, sources.stream().mapToLong(FileRow::chargedBytes).sum());
    Refused overQuota =
        namespace.quotaRefusal(
            namespace.tree().existing(Namespace.parentOf(target)), added, sources);
    if (overQuota != null) {
      return overQuota;
    }
    // A feed has no event for a concat that adds no bytes, so a mirror would miss the new time.
    boolean modifies =
        context.counters().supports(FeatureLevel.V9)
            ? sources.stream().anyMatch(each -> each.sealedLength() > each.edits().firstOffset())
            : !sources.isEmpty();
    FileRow next = modifies ? target.modified(now.wallMillis()) : target;
    if (change.finish()) {
      next = next.with(next.edits().with(Access.FINISHED));
    }
    User user = context.user();
    // The last bytes of a file come from a private temporary file. Only an owner may change a mode.
    if (!change.finish()
        && (user == null
            || new PermissionIndex(namespace.tables()::table).of(target).isOwnedBy(user))) {
      NewFileOwners.limitConcat(target, change.path(), sources, context);
    }
    next = context.extents().append(next, sources);
    sources.forEach(source -> namespace.destroy(source, now.wallMillis()));
    return OperationContext.status(change.path(), next);
  }
}
