package io.oncefs.ops.cli.quickstart;

import io.oncefs.ops.cli.command.Grid;

/** Collects the quickstart's checks and their results. */
final class QuickstartChecks {
  private final Grid grid = Grid.of("checked", "right", "detail");
  private boolean allPassed = true;

  void add(String checked, boolean passed, String detail) {
    grid.row(checked, passed ? "yes" : "NO", detail);
    allPassed &= passed;
  }

  boolean allPassed() {
    return allPassed;
  }

  Grid grid() {
    return grid;
  }
}
