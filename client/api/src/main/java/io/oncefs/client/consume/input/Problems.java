package io.oncefs.client.consume.input;

import io.oncefs.client.consume.Skip;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides for each problem with an input whether the reader stops or skips, and keeps the outcome
 * until it is reported. No byte is skipped in any other way.
 */
public final class Problems {
  private final InputRules rules;

  /** The skips that the driver has not reported yet. */
  private final List<Skip> skips = new ArrayList<>();

  /** The sum of the skips that no commit has stored yet. */
  private Skip.Totals totals = Skip.Totals.NONE;

  /** The first failure that no call has returned yet. */
  private @Nullable Failure failure;

  Problems(InputRules rules) {
    this.rules = rules;
  }

  /** Returns whether the reader continues after a loss. Otherwise it fails with this kind. */
  boolean skipsLoss(Skip skip, Failure.Kind kind, long detail) {
    return skipsIf(
        rules.settings().skipLost(),
        skip,
        kind,
        detail,
        "to continue without these bytes, " + rules.lossRemedy());
  }

  /** Records a skip if it is allowed, and otherwise a failure. Returns whether it is allowed. */
  boolean skipsIf(boolean allowed, Skip skip, Failure.Kind kind, long detail, String remedy) {
    if (allowed) {
      skips.add(skip);
      totals = totals.plus(skip);
    } else {
      fail(
          Failure.of(kind, skip.problem() + "; " + remedy, detail)
              .because(new Reason.InputLost(skip.path())));
    }
    return allowed;
  }

  void fail(Failure newFailure) {
    if (failure == null) {
      failure = newFailure;
    }
  }

  public @Nullable Failure takeFailure() {
    Failure taken = failure;
    failure = null;
    return taken;
  }

  List<Skip> takeSkips() {
    List<Skip> taken = List.copyOf(skips);
    skips.clear();
    return taken;
  }

  public Skip.Totals takeTotals() {
    Skip.Totals taken = totals;
    totals = Skip.Totals.NONE;
    return taken;
  }
}
