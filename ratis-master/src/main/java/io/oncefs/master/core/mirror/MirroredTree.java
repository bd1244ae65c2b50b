package io.oncefs.master.core.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ExtentKey;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.namespace.UnplacedCopies;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.core.operations.OperationContext;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SiteLocalPaths;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps that change the files and directories of one mirror. It builds them from
 * ordinary changes, so quotas, snapshots and feeds on the target work as usual.
 */
final class MirroredTree {
  /** Hides an entry until its own permission is known. */
  static final Permission PRIVATE = UnplacedCopies.PRIVATE;

  final CopiedSettings settings;
  final DivergedData diverged;
  private final LateCopies late;
  private final Origins origins;
  private final MirrorRow state;
  private final OperationContext context;
  private final Namespace namespace;
  private final TableSource tables;
  private final MirrorIndex index;
  private final RequestId request;
  private final String root;
  private final long mirror;
  private final String staging;
  private final Stamp now;
  private int skippedEntries;

  MirroredTree(OperationContext context, MirrorChange change, MirrorRow row, Stamp now) {
    this.context = context;
    this.namespace = context.namespace();
    this.tables = namespace.tables();
    this.index = new MirrorIndex(tables::table);
    this.request = change.request();
    this.root = change.path();
    this.mirror = row.id();
    this.staging = absolute(root, "/" + row.stagingName());
    this.now = now;
    this.state = row;
    this.origins = new Origins(context, now);
    this.settings = new CopiedSettings(this, namespace, request);
    this.late = new LateCopies(this, namespace, mirror);
    this.diverged = new DivergedData(this, context, request, mirror, now);
  }

  static String absolute(String root, String path) {
    return root.equals("/") && !path.isEmpty() ? path : root + path;
  }

  /** Returns the file whose tail must be sealed before a step, or null if there is none. */
  @Nullable FileRow toSeal(MirrorStep step) {
    return switch (step) {
      case MirrorStep.Activate activate -> fileIf(activate.source(), MirrorCopy::removed);
      case MirrorStep.Cut cut -> fileIf(cut.source(), copy -> true);
      case MirrorStep.Trim trim ->
          fileIf(trim.source(), copy -> trim.offset() > copy.file().sealedLength());
      case MirrorStep.Reuse reuse -> fileIf(reuse.source(), copy -> true);
      case MirrorStep.Settle settle -> fileIf(settle.source(), copy -> true);
      case MirrorStep.PlaceFile place ->
          fileIf(place.source(), copy -> !copy.file().options().equals(place.state().options()));
      case MirrorStep.RemoveFile remove -> fileIf(remove.source(), copy -> true);
      default -> null;
    };
  }

  private @Nullable FileRow fileIf(FileId source, Predicate<MirrorCopy> condition) {
    MirrorCopy copy = index.copyOf(mirror, source);
    return copy != null && condition.test(copy)
        ? namespace.tree().existing(copy.file().file())
        : null;
  }

  /**
   * Does a part of a cut that is too long for one log entry, and returns whether it has. The source
   * may have made it in several truncations, or have fewer chunks. The tail must be sealed.
   */
  boolean shortenBefore(MirrorStep step) throws StepRefused {
    if (!(step instanceof MirrorStep.Cut cut) || !isAtLevel9()) {
      return false;
    }
    MirrorCopy copy = present(cut.source());
    int max = Limits.EXTENTS_PER_CHANGE_MAX;
    if (copy == null || copy.truncations() >= cut.truncations() || copy.file().chunks() <= max) {
      return false;
    }
    FileId file = copy.file().file();
    long length = Math.max(cut.length(), copy.file().firstOffset());
    List<ExtentKey> last =
        Scans.keys(
            tables
                .table(ChunkTables.EXTENTS)
                .scanDown(new ExtentKey(file, length, 0), new ExtentKey(file, Long.MAX_VALUE, 0)),
            max + 1);
    // Half of the limit leaves room for empty chunks that start at the same offset.
    long shorter = last.size() > max ? last.get(max / 2).start() : copy.file().sealedLength();
    if (shorter == copy.file().sealedLength()) {
      return false;
    }
    run(new FileChange.Truncate(request, pathOf(copy), shorter));
    return true;
  }

  /**
   * Counts a part of a directory that is to get a quota or to move below one, and returns whether
   * more remains.
   */
  boolean countBefore(MirrorStep step) {
    if (!(step instanceof MirrorStep.PlaceDirectory place) || !MirrorIndex.inherits(state)) {
      return false;
    }
    String from = absolute(root, place.from().isEmpty() ? place.path() : place.from());
    String to = absolute(root, place.path());
    FileRow directory = fits(from) && fits(to) ? find(from) : null;
    EntryState.Extras extras = place.state().extras();
    return directory != null
        && ((extras != null && extras.quota() != null)
            || namespace.properties().usage(namespace.tree().walk(new FilePath(to)).deepest().id())
                != null)
        && namespace.usage().count(directory) == null;
  }

  /** Applies a step whose tail is sealed. */
  void apply(MirrorStep step) throws StepRefused {
    switch (step) {
      case MirrorStep.Activate activate -> activate(activate);
      case MirrorStep.Cut cut -> cut(cut);
      case MirrorStep.Trim trim -> trim(trim);
      case MirrorStep.Inherit inherit -> {
        MirrorCopy copy = present(inherit.source());
        if (copy != null) {
          origins.inherit(rowOf(copy), inherit);
        }
      }
      case MirrorStep.Reuse reuse -> reuse(reuse);
      case MirrorStep.Postpone postpone -> late.postpone(postpone.source());
      case MirrorStep.Release release -> late.release(release.source());
      case MirrorStep.SetLock set -> setLock(set);
      case MirrorStep.SetRules rules -> {
        FileRow bucket =
            fits(absolute(root, rules.bucket())) ? find(absolute(root, rules.bucket())) : null;
        if (bucket != null) {
          settings.setRules(bucket, rules);
        }
      }
      case MirrorStep.Settle settle -> settle(settle);
      case MirrorStep.PlaceFile place -> placeFile(place);
      case MirrorStep.PlaceDirectory place -> placeDirectory(place);
      case MirrorStep.RemoveFile remove -> removeFile(remove.source());
      case MirrorStep.ClearStaging _ -> remove(staging);
      case MirrorStep.RemoveDirectory remove when fits(absolute(root, remove.path())) ->
          remove(absolute(root, remove.path()));
      default -> {}
    }
  }

  /** An old source keeps its own locks until it follows the other site. */
  private void setLock(MirrorStep.SetLock step) throws StepRefused {
    if (state.stage().isSource() || state.stage() == SwitchStage.MOVING_ASIDE) {
      throw new StepRefused(Code.STALE, root + " does not follow the other site yet");
    }
    String path = absolute(root, step.path());
    FileRow directory = fits(path) ? find(path) : null;
    if (directory != null && directory.directory() && contains(directory.id())) {
      namespace.setLock(directory.id(), step.lock());
    }
  }

  private void removeFile(FileId source) throws StepRefused {
    MirrorCopy copy = index.copyOf(mirror, source);
    tables.table(MirrorTables.ACTIVE).delete(key(source));
    late.drop(source);
    if (copy != null && contains(copy.file().file())) {
      remove(pathOf(copy));
    }
  }

  private void reuse(MirrorStep.Reuse step) {
    MirrorCopy copy = present(step.source());
    if (copy != null) {
      FileRow former = index.formerOf(copyRow(copy));
      tables
          .table(MirrorTables.COPIES)
          .put(
              copy.file().file(),
              new CopyRow(mirror, copy.source(), copy.truncations(), copy.settledChunk(), null));
      if (former != null && state.stage() == SwitchStage.REUSING) {
        diverged.reuse(rowOf(copy), former, step.length());
      }
    }
  }

  /**
   * Ends the postponements for a forced promotion. A copy that waits for a path lacks some of its
   * content, so it is set aside.
   *
   * @return the directory of diverged data that has those copies; null if there are none
   */
  @Nullable FileId setLateCopiesAside() throws StepRefused {
    FileId directory = null;
    for (FileId each : index.late(mirror, Integer.MAX_VALUE)) {
      MirrorCopy copy = present(each);
      String awaited = late.awaitedPath(each);
      late.forget(each);
      if (copy != null && awaited != null) {
        if (directory == null) {
          directory = diverged.makeDirectory(existing(root));
        }
        String aside =
            diverged.pathOf(directory) + awaited.substring(root.equals("/") ? 0 : root.length());
        move(
            pathOf(copy),
            FilePath.problemWith(aside) == null
                ? aside
                : diverged.pathOf(directory) + "/" + each.value());
      }
    }
    return directory;
  }

  /** Takes the origins from the active copies, for a process that does not copy revisions. */
  void dropOrigins() {
    index.active(mirror, 0, Integer.MAX_VALUE).forEach(each -> origins.drop(rowOf(each)));
  }

  /** Returns how many entries the steps have left out. */
  int skippedEntries() {
    return skippedEntries;
  }

  /**
   * The source's users choose the paths, so one that the target cannot have must not stop the
   * mirror.
   */
  private boolean fits(String path) {
    return FilePath.problemWith(path) == null
        && !(path + "/").startsWith(staging + "/")
        && !(MirrorIndex.inherits(state)
            && SiteLocalPaths.contains(path)
            && !SiteLocalPaths.contains(root));
  }

  private void activate(MirrorStep.Activate step) throws StepRefused {
    FileOptions options = step.options();
    if (present(step.source()) == null) {
      if (options == null) {
        return;
      }
      removeFile(step.source());
      String path = stagedPath(step.source());
      EntryState.CopyOf copyOf = step.copyOf();
      FileId former =
          copyOf != null
                  && state.stage() == SwitchStage.REUSING
                  && copyOf.mirror() == state.pairing().sourceMirror()
              ? copyOf.source()
              : null;
      makeParents(path);
      run(new MasterRequest.CreateFile(request, path, options, false, true));
      FileId created = existing(path).id();
      namespace.set(NamespaceTables.PERMISSIONS, created, PRIVATE);
      tables
          .table(MirrorTables.COPIES)
          .put(created, new CopyRow(mirror, step.source(), 0, 0, former));
      tables.table(MirrorTables.BY_SOURCE).put(key(step.source()), created);
    } else if (!MirrorIndex.inherits(state)) {
      origins.drop(rowOf(Objects.requireNonNull(present(step.source()))));
    }
    tables.table(MirrorTables.ACTIVE).put(key(step.source()), Present.HERE);
  }

  private void cut(MirrorStep.Cut step) throws StepRefused {
    MirrorCopy copy = present(step.source());
    if (copy != null && copy.truncations() < step.truncations()) {
      if (step.length() < copy.file().sealedLength()) {
        run(
            new FileChange.Truncate(
                request, pathOf(copy), Math.max(step.length(), copy.file().firstOffset())));
      }
      store(copy, step.truncations(), copy.settledChunk());
    }
  }

  private void trim(MirrorStep.Trim step) throws StepRefused {
    MirrorCopy copy = present(step.source());
    if (copy != null) {
      long length = copy.file().sealedLength();
      run(new FileChange.Trim(request, pathOf(copy), Math.min(step.offset(), length)));
      if (step.offset() > length) {
        context.extents().skipTo(namespace.tree().existing(copy.file().file()), step.offset());
      }
    }
  }

  private void settle(MirrorStep.Settle step) throws StepRefused {
    MirrorCopy copy = present(step.source());
    if (copy != null) {
      if (step.finished() && copy.file().access() == Access.WRITABLE) {
        run(new FileChange.Concat(request, pathOf(copy), List.of(), true));
      }
      if (step.modifiedMillis() >= 0 && step.modifiedMillis() != copy.file().modifiedMillis()) {
        run(new FileChange.SetModified(request, pathOf(copy), step.modifiedMillis()));
      }
      store(copy, copy.truncations(), step.lastChunk());
      late.release(step.source());
      settings.joinSnapshot(copy.file().file());
    }
    tables.table(MirrorTables.ACTIVE).delete(key(step.source()));
  }

  private void placeFile(MirrorStep.PlaceFile step) throws StepRefused {
    MirrorCopy copy = present(step.source());
    if (copy != null) {
      String from = pathOf(copy);
      String to = absolute(root, step.path());
      if (!fits(to)) {
        skippedEntries++;
        late.drop(step.source());
        remove(from);
        return;
      }
      boolean hidden =
          step.incomplete() && (from.startsWith(staging + "/") || isIncomplete(existing(from)));
      setState(from, step.state());
      if (late.contains(step.source()) && !from.equals(to)) {
        late.hold(copy, to);
        return;
      }
      move(from, to);
      if (hidden) {
        markIncomplete(to);
      }
    }
  }

  /** Moves a file, and replaces the one at its new path. */
  void move(String from, String to) throws StepRefused {
    if (!from.equals(to)) {
      makeParents(to);
      run(new MasterRequest.Rename(request, from, to, true));
    }
    settings.joinSnapshot(existing(to).id());
  }

  String stagedPath(FileId source) {
    return staging + "/" + source.value();
  }

  private void placeDirectory(MirrorStep.PlaceDirectory step) throws StepRefused {
    String from = absolute(root, step.from());
    String to = absolute(root, step.path());
    FileRow moving = step.from().isEmpty() || !fits(from) ? null : find(from);
    if (!fits(to)
        || (moving != null
            && namespace.pathLimits().refusal(moving, new FilePath(from), new FilePath(to))
                != null)) {
      skippedEntries++;
      if (moving != null) {
        remove(from);
      }
      return;
    }
    boolean hidden =
        step.incomplete() && (moving == null ? find(to) == null : isIncomplete(moving));
    makeParents(to);
    run(
        moving != null
            ? new MasterRequest.Rename(request, from, to, false)
            : new MasterRequest.MakeDirectory(request, to, true));
    setState(to, step.state());
    settings.joinSnapshot(existing(to).id());
    FileId oldTree = state.pairing().diverged();
    if (oldTree != null && state.stage() == SwitchStage.REUSING) {
      diverged.noteDirectory(oldTree, step.path());
    }
    if (hidden) {
      markIncomplete(to);
    }
  }

  private boolean isIncomplete(FileRow row) {
    return new IncompleteCopies(tables::table).covers(row);
  }

  private void markIncomplete(String path) {
    FileRow row = existing(path);
    if (isAtLevel9() && !isIncomplete(row)) {
      IncompleteCopies.mark(tables, mirror, row.id());
    }
  }

  /** An event may name an entry in a directory that the listing has yet to reach. */
  void makeParents(String path) throws StepRefused {
    PathWalk walk = namespace.tree().walk(new FilePath(path));
    for (int depth = walk.depth() + 1; depth < walk.path().names().size(); depth++) {
      String parent = walk.path().prefix(depth);
      run(new MasterRequest.MakeDirectory(request, parent, false));
      namespace.set(NamespaceTables.PERMISSIONS, existing(parent).id(), PRIVATE);
      if (isAtLevel9() && !parent.equals(staging) && !SiteLocalPaths.contains(parent)) {
        // Its source may be exempt, and a forced promotion may come before its state.
        run(new FileChange.SetRetention(request, parent, Retention.FOREVER));
      }
    }
  }

  /**
   * Exempts the tree from a retention above it, which is the target's own and so never applied to
   * the source.
   */
  void exemptFromRetentionAbove() throws StepRefused {
    if (!isAtLevel9()) {
      return;
    }
    List<FileRow> lineage = namespace.tree().lineage(existing(root));
    for (int above = 0; above < lineage.size(); above++) {
      FileId directory = lineage.get(above).id();
      RetentionRow row = tables.table(NamespaceTables.RETENTION).get(directory);
      if (above > 0 && row != null && !row.retention().equals(Retention.FOREVER)) {
        run(new FileChange.SetRetention(request, root, Retention.FOREVER));
        return;
      } else if (namespace.properties().hasAdministratorsRetention(directory)) {
        return;
      }
    }
  }

  private boolean isAtLevel9() {
    return context.counters().supports(FeatureLevel.V9);
  }

  private void setState(String path, EntryState wanted) throws StepRefused {
    FileRow row = existing(path);
    EntryState actual = EventRecorder.stateOf(tables::table, row);
    Permission permission = wanted.permission();
    if (!permission.equals(actual.permission())) {
      run(
          new FileChange.SetPermission(
              request, path, permission.owner(), permission.group(), permission.mode()));
      // That change cannot remove an owner or a group.
      namespace.set(NamespaceTables.PERMISSIONS, row.id(), permission);
    }
    if (!wanted.attributes().equals(actual.attributes())) {
      run(
          new FileChange.SetAttributes(
              request,
              path,
              wanted.attributes(),
              actual.attributes().stream().map(Attribute::name).toList()));
    }
    if (!Objects.equals(wanted.retention(), actual.retention())
        || !Objects.equals(wanted.retentionUser(), actual.retentionUser())) {
      run(new FileChange.SetRetention(request, path, wanted.retention()), wanted.retentionUser());
    }
    EntryState.Extras extras = wanted.extras();
    if (extras != null && MirrorIndex.inherits(state)) {
      settings.apply(path, extras);
    }
    if (row.directory() || wanted.options().equals(actual.options())) {
      return;
    }
    if (row.chunks() > Limits.EXTENTS_PER_CHANGE_MAX && isAtLevel9()) {
      // The source had fewer chunks when it made this change, and a refusal would stop the mirror.
      context.snapshots().beforeChange(existing(path));
      context.extents().setOptions(existing(path), wanted.options());
    } else {
      run(
          new FileChange.SetReplication(
              request, path, wanted.options().replication(), wanted.options().minimumReplicas()));
    }
  }

  void remove(String path) throws StepRefused {
    if (find(path) != null) {
      run(new MasterRequest.Delete(request, path, true));
    }
  }

  /** Deletes the staging directory if it is empty, without filling the trash. */
  void removeEmptyStaging() {
    FileRow directory = find(staging);
    if (directory != null && namespace.tree().isEmpty(directory.id())) {
      destroy(directory);
    }
  }

  /** Deletes a file or an empty directory, without filling the trash. */
  void destroy(FileRow row) {
    context.snapshots().beforeChange(row);
    EventRecorder events = EventRecorder.ifNeeded(tables, now);
    if (events != null) {
      events.addedOrDeleted(FeedEvent.Kind.DELETE, row);
    }
    namespace.destroy(row, now.wallMillis());
  }

  private void store(MirrorCopy copy, long truncations, long settledChunk) {
    invariant(
        truncations >= copy.truncations(), "%s goes back to truncation %s", copy, truncations);
    tables
        .table(MirrorTables.COPIES)
        .put(
            copy.file().file(),
            new CopyRow(mirror, copy.source(), truncations, settledChunk, copyRow(copy).former()));
  }

  private SourceKey key(FileId source) {
    return new SourceKey(mirror, source.value());
  }

  private CopyRow copyRow(MirrorCopy copy) {
    return Objects.requireNonNull(tables.table(MirrorTables.COPIES).get(copy.file().file()));
  }

  private FileRow rowOf(MirrorCopy copy) {
    return namespace.tree().existing(copy.file().file());
  }

  /** Returns whether a file or directory is in the mirror's tree. */
  boolean contains(FileId entry) {
    FileRow row = namespace.tree().row(entry);
    return row != null && index.contains(mirror, row);
  }

  @Nullable MirrorCopy present(FileId source) {
    MirrorCopy copy = index.copyOf(mirror, source);
    return copy == null || copy.removed() ? null : copy;
  }

  String pathOf(MirrorCopy copy) {
    return Objects.requireNonNull(namespace.tree().pathOf(copy.file().file()));
  }

  @Nullable FileRow find(String path) {
    return namespace.tree().walk(new FilePath(path)).found();
  }

  FileRow existing(String path) {
    return Objects.requireNonNull(find(path));
  }

  void run(MasterRequest.Change change) throws StepRefused {
    run(change, null);
  }

  private void run(MasterRequest.Change change, @Nullable User user) throws StepRefused {
    Result result = NamespaceOperations.applyForMirror(change, user, context, now);
    if (result instanceof Refused refused) {
      throw new StepRefused(refused);
    } else if (result instanceof Result.Blocked) {
      // The leader would propose all steps again, but the earlier ones have taken effect.
      throw new StepRefused(
          new Refused(Code.STALE, "the usage of " + root + " is still being counted"));
    }
  }
}
