package io.oncefs.master.model.row;

import io.oncefs.protocol.file.FileProperties.Usage;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The usage of a directory, which is counted in steps and then kept up to date. Every subdirectory
 * that is included has a complete row of its own.
 *
 * @param countedThrough the name of the last entry that is included, or empty if none is; null once
 *     all are
 */
public record UsageRow(Usage usage, @Nullable String countedThrough) {
  public static final UsageRow NOT_STARTED = new UsageRow(Usage.NONE, "");
  public static final UsageRow EMPTY_DIRECTORY = new UsageRow(Usage.NONE, null);

  public boolean isComplete() {
    return countedThrough == null;
  }

  /**
   * Whether an entry with this name is included. Entries are counted in the order of their UTF-8
   * bytes.
   */
  public boolean includes(String name) {
    return countedThrough == null
        || Arrays.compareUnsigned(
                name.getBytes(StandardCharsets.UTF_8),
                countedThrough.getBytes(StandardCharsets.UTF_8))
            <= 0;
  }
}
