package io.oncefs.ops.cli.command;

import io.oncefs.common.Printable;
import org.jspecify.annotations.Nullable;

/** Formats the values in table cells and plain output. */
final class CellFormat {
  private CellFormat() {}

  static String text(@Nullable Object cell) {
    return cell == null ? "-" : Printable.of(cell.toString());
  }

  /** Scripts pass these names on, so only what would break the line is replaced. */
  static String plainText(@Nullable Object cell) {
    return cell == null ? "" : cell.toString().replaceAll("\\p{Cntrl}", "?");
  }
}
