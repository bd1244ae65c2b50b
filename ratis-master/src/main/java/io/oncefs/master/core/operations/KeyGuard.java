package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a client's change so that no file stops being encrypted unnoticed. A file "has a key" if
 * the storage policy that applies to it names one.
 *
 * <ul>
 *   <li><b>A copy keeps the key.</b> The target of a clone, a concat or an undelete has a key if
 *       its source had one. If the target's directory gives it none, it gets a storage policy of
 *       its own. Snapshots, mirrors and the tiering treat that policy like any other.
 *   <li><b>A file or directory keeps its key when it moves</b>, in the same way. An entry that may
 *       have got a policy for that reason is marked in {@code KEEPS_KEY}. Each of its moves decides
 *       again whether it needs one, because clients make a copy under a temporary name.
 *   <li><b>A concat that cannot pass the key on is refused</b> if its target's policy has a tier.
 *       That is a concat onto a file that has other bytes, another owner or its own policy.
 *   <li><b>Any other change reports a lost key</b> in its result.
 * </ul>
 *
 * <p>Copies keep their keys from feature level 10 on. The rules for other moves and the refusal
 * need level 12. Below those levels, the loss is reported.
 */
final class KeyGuard {
  private final OperationContext context;
  private final Namespace namespace;
  private final TableSource tables;
  private final Stamp now;

  KeyGuard(OperationContext context, Stamp now) {
    this.context = context;
    this.namespace = context.namespace();
    this.tables = namespace.tables();
    this.now = now;
  }

  Result apply(Change change, Supplier<Result> application) {
    boolean moves =
        change instanceof MasterRequest.Rename || change instanceof FileChange.ReplaceIf;
    boolean copies = SourceKeys.copies(change);
    // A policy with a key needs a tier.
    if (!(moves || copies || change instanceof FileChange.SetPolicy)
        || context.counters().get(Counters.Counter.TIERS) == 0) {
      return application.get();
    } else if (copies) {
      return applyCopy(change, application);
    }
    List<String> paths = NamespaceOperations.paths(change);
    FileRow subject = context.walk(paths.get(0)).found();
    Policy before = subject == null ? null : namespace.properties().encryptingPolicy(subject);
    if (subject == null || before == null) {
      return application.get();
    }
    if (moves && isMarkedCopy(subject.id())) {
      return moveCopy(before, context.walk(paths.get(1)).found(), application);
    }
    Result result = application.get();
    // A gateway's upload has had the key only because of where it was staged.
    if (moves
        && context.counters().supports(FeatureLevel.V12)
        && !SourceKeys.isStaged(paths.get(0))
        && result instanceof Result.Entry entry
        && ensureKey(rowOf(entry), before)) {
      namespace.set(NamespaceTables.KEEPS_KEY, subject.id(), Present.HERE);
    }
    return reportLoss(before, result);
  }

  private Result applyCopy(Change change, Supplier<Result> application) {
    SourceKeys keys = new SourceKeys(tables::table);
    Policy source = keys.of(change, context.user());
    if (source == null) {
      return application.get();
    } else if (!context.counters().supports(FeatureLevel.V10)
        || !keys.mayPassOn(change, context.user())) {
      Result exposure =
          context.counters().supports(FeatureLevel.V12)
              ? keys.exposureOf(change, context.user())
              : null;
      return exposure != null ? exposure : reportLoss(source, application.get());
    }
    // A concat of marked copies is how a client assembles a large copy.
    boolean needsMark =
        change instanceof FileChange.Clone
            || (change instanceof FileChange.Concat concat
                && concat.sources().stream()
                    .map(each -> context.walk(each).found())
                    .anyMatch(each -> each != null && isMarkedCopy(each.id())));
    Result result = application.get();
    if (!(result instanceof Result.Entry entry)) {
      return result;
    }
    FileRow target = rowOf(entry);
    boolean gotPolicy = ensureKey(target, source);
    if (gotPolicy || (needsMark && ownPolicy(target.id()) == null)) {
      namespace.set(NamespaceTables.KEEPS_KEY, target.id(), Present.HERE);
    }
    // The events of the other changes carry the policy to a mirror.
    EventRecorder events =
        gotPolicy && change instanceof FileChange.Concat
            ? EventRecorder.ifNeeded(tables, now)
            : null;
    if (events != null) {
      events.propertiesChanged(target);
    }
    return result;
  }

  /**
   * Drops the copy's own policy, or gives it that of the file that it replaces, and decides again.
   */
  private Result moveCopy(Policy before, @Nullable FileRow replaced, Supplier<Result> application) {
    Policy passedOn =
        replaced == null || isMarkedCopy(replaced.id()) ? null : ownPolicy(replaced.id());
    Result result = application.get();
    if (result instanceof Result.Entry entry) {
      FileRow copy = rowOf(entry);
      namespace.set(NamespaceTables.POLICIES, copy.id(), passedOn);
      if (!ensureKey(copy, before) && passedOn != null) {
        // It now has the policy that an administrator gave the replaced file.
        namespace.set(NamespaceTables.KEEPS_KEY, copy.id(), null);
      }
    }
    return result;
  }

  /** Gives a copy a policy with a key unless it has one, and returns whether it did. */
  private boolean ensureKey(FileRow copy, Policy source) {
    Policy needed = new SourceKeys(tables::table).neededBy(copy, source);
    if (needed != null) {
      namespace.set(NamespaceTables.POLICIES, copy.id(), needed);
    }
    return needed != null;
  }

  /** Adds the former key to the result if the entry now has none. */
  private Result reportLoss(Policy before, Result result) {
    return result instanceof Result.Entry entry
            && namespace.properties().encryptingPolicy(rowOf(entry)) == null
        ? new Result.Entry(entry.status(), before.key())
        : result;
  }

  private boolean isMarkedCopy(FileId entry) {
    return tables.table(NamespaceTables.KEEPS_KEY).get(entry) != null;
  }

  private @Nullable Policy ownPolicy(FileId entry) {
    return tables.table(NamespaceTables.POLICIES).get(entry);
  }

  private FileRow rowOf(Result.Entry entry) {
    return namespace.tree().existing(entry.status().file());
  }
}
