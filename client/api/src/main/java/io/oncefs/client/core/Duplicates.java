package io.oncefs.client.core;

import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import java.util.List;
import java.util.Locale;

/** Decides whether an earlier transaction stands for one that repeats its name and sequence. */
public final class Duplicates {
  private static final int PATHS_SHOWN = 3;

  private Duplicates() {}

  /**
   * Returns whether the earlier transaction has bytes for the file that is now at a path.
   *
   * @param earlier the masters' answer to the begin, which has the current paths of its files
   */
  public static boolean hasBytesFor(TransactionStatus earlier, String path) {
    return !path.isEmpty()
        && earlier.parts().stream().anyMatch(each -> each.hasBytes() && each.path().equals(path));
  }

  /** Explains why bytes for a path are refused. */
  public static String describeMismatch(TransactionStatus earlier, String path) {
    List<String> files =
        earlier.parts().stream()
            .filter(Part::hasBytes)
            .map(each -> each.path().isEmpty() ? "a deleted file" : each.path())
            .distinct()
            .toList();
    String used =
        files.isEmpty()
            ? "and is not known to have bytes for"
            : "for "
                + String.join(", ", files.subList(0, Math.min(files.size(), PATHS_SHOWN)))
                + (files.size() > PATHS_SHOWN ? " and others" : "")
                + ", and not for the present";
    return String.format(
        Locale.ROOT,
        "sequence %d of %s was already %s %s %s; nothing was appended, so continue after the"
            + " name's last sequence, or use another name",
        earlier.sequence(),
        earlier.name(),
        earlier.state().name().toLowerCase(Locale.ROOT),
        used,
        path);
  }
}
