package io.oncefs.ops.http.health;

import io.oncefs.common.Printable;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.leader.salvage.SalvageStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports an archive that is not current or not verified, and a salvage that keeps files from
 * growing.
 */
final class RecoveryProblems {
  /** An archive that lags less is not reported, unless it fails. */
  private static final long LAG_MILLIS_MAX = 60_000;

  private RecoveryProblems() {}

  static List<Problem> of(ArchiveStatus archive, SalvageStatus salvage, String confirmAdvice) {
    List<Problem> problems = new ArrayList<>();
    String name = "the archive in " + Printable.of(archive.location());
    String lag = "it lacks the changes of the last " + archive.lagMillis() / 1_000 + " s";
    if (archive.paused()) {
      problems.add(
          new Problem(
              "ARCHIVE_PAUSED",
              1,
              Problem.DEGRADED,
              "the masters were restored, so nothing is added to " + name,
              confirmAdvice));
    } else if (!archive.error().isEmpty()) {
      problems.add(
          new Problem(
              "ARCHIVE_FAILING",
              1,
              Problem.DEGRADED,
              name + " fails: " + archive.error() + "; " + lag,
              "check the store, and the leading master's credentials and key for it; appends and"
                  + " changes continue, and the archive catches up once the cause is gone"));
    } else if (archive.lagMillis() > LAG_MILLIS_MAX) {
      problems.add(
          new Problem(
              "ARCHIVE_BEHIND",
              1,
              Problem.DEGRADED,
              name + " is slow, or is getting a snapshot; " + lag,
              "wait; if the lag keeps growing, check the store"));
    } else if (!archive.location().isEmpty() && !archive.isRestorable()) {
      problems.add(
          new Problem(
              "ARCHIVE_UNVERIFIED",
              1,
              Problem.DEGRADED,
              "the leader has not yet shown that " + name + " can be restored",
              "wait; the leader is reading the archive, or is storing a snapshot"));
    }
    if (salvage.holdsFiles()) {
      problems.add(
          new Problem(
              "SALVAGE_INCOMPLETE",
              1,
              Problem.UNHEALTHY,
              "the masters were restored, and their files cannot be appended to yet; they wait for "
                  + salvage.waitsFor(),
              "resolve any problems of tiers, start every chunkserver, and run `oncefs server"
                  + " forget` for those that are lost; to follow it: oncefs metadata report"));
    }
    return problems;
  }

  /**
   * Returns the next step towards confirming a restore. It suggests the confirmation only if the
   * leader would accept it.
   */
  static String confirmAdvice(SalvageStatus salvage) {
    if (!salvage.confirmRefusal().isEmpty()) {
      return "the restore cannot be confirmed yet: " + salvage.confirmRefusal();
    }
    return "if this cluster replaces the original, and is not a rehearsal: oncefs metadata confirm"
        + " --yes";
  }
}
