package io.oncefs.master.core.mirror;

import io.oncefs.common.Limits;
import io.oncefs.master.core.transactions.Transactions;
import io.oncefs.master.model.FilePath;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.mirror.BucketRuleFiles;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the change of a mirror before it is logged. The checks return the problem, or null if
 * there is none.
 */
public final class MirrorChecks {
  /** Stands for the longest path of a copy in the staging directory. */
  private static final String LONGEST_STAGED = "/" + "s".repeat(40) + "/" + Long.MAX_VALUE;

  private static final long OFFSET_MAX = 1L << 62;

  private MirrorChecks() {}

  public static @Nullable String problemWith(MirrorChange change) {
    String problem = FilePath.problemWith(change.path());
    if (problem == null) {
      problem = FilePath.problemWith(MirroredTree.absolute(change.path(), LONGEST_STAGED));
    }
    for (MirrorStep each : change.steps()) {
      if (problem == null) {
        problem = problemWith(each);
      }
    }
    return problem;
  }

  private static @Nullable String problemWith(MirrorStep step) {
    return switch (step) {
      case MirrorStep.PlaceFile place -> problemWith(place.path(), place.state());
      case MirrorStep.PlaceDirectory place -> {
        String problem = problemWith(place.from());
        yield problem != null ? problem : problemWith(place.path(), place.state());
      }
      case MirrorStep.RemoveDirectory remove ->
          remove.path().isEmpty()
              ? "a mirror cannot remove its own directory"
              : problemWith(remove.path());
      case MirrorStep.Begin begin -> problemWith(begin.names());
      case MirrorStep.SetNames set -> problemWith(set.names());
      case MirrorStep.Inherit inherit ->
          inherit.revisions().origin() == 0 ? "inherited revisions need an origin" : null;
      case MirrorStep.SetLock set -> problemWith(set.path());
      case MirrorStep.SetRules rules -> {
        boolean fits =
            BucketRuleFiles.NAME.matcher("1." + rules.kind()).matches()
                && (rules.attributes().isEmpty()
                    || rules.permissions().size()
                        == new FilePath(BucketRuleFiles.directory(rules.secure())).names().size()
                            + 1);
        yield fits
            ? problemWith(rules.bucket())
            : "the rules of a bucket have an invalid kind or path";
      }
      case MirrorStep.ForgetNames forget ->
          problemWith(
              forget.names().stream()
                  .map(each -> new NamedCommit(each, 1, List.of(), ""))
                  .toList());
      case MirrorStep.Trim trim when trim.offset() > OFFSET_MAX ->
          "no file has the offset " + trim.offset();
      default -> null;
    };
  }

  private static @Nullable String problemWith(String path, EntryState state) {
    return state.permission().mode() < 0 ? "a mode must not be negative" : problemWith(path);
  }

  private static @Nullable String problemWith(String path) {
    return path.isEmpty() ? null : FilePath.problemWith(path);
  }

  private static @Nullable String problemWith(List<NamedCommit> names) {
    return names.stream()
            .allMatch(each ->
                Transactions.problemWithName(each.name()) == null
                    && each.sequence() >= 1
                    && each.sequence() <= Limits.TRANSACTION_SEQUENCE_MAX
                    && each.first() >= 0
                    && each.first() <= each.sequence()
                    && each.aborted().stream()
                        .allMatch(lower -> lower >= 1 && lower < each.sequence()))
        ? null
        : "a transaction's name or sequence is invalid";
  }
}
