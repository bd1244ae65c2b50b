package io.oncefs.master.model.command;

import io.oncefs.common.FileId;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One small transaction in a round.
 *
 * @param user who commits it; null if no permissions apply
 */
public record RoundMember(long transaction, @Nullable User user, List<Range> parts) {
  public RoundMember {
    parts = List.copyOf(parts);
  }

  /**
   * The place of one part in its target.
   *
   * @param offset -1 for an empty part, and before the target has voted
   */
  public record Range(FileId target, long offset, long length) {}
}
