package io.oncefs.master.model.row;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.security.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores an event of a change feed, with the permissions that decided who could see it then. Every
 * move is stored as a {@code RENAME}, because it depends on the reader whether it comes in or goes
 * out.
 *
 * @param place null for a move out of the feed's tree
 * @param from where a move began; null for other events, and for a move into the tree
 * @param permissionBefore null except for {@code PERMISSIONS}
 * @param detail null unless the feed records details
 */
public record EventRow(
    FeedEvent.Kind kind,
    FeedEvent.Subject subject,
    @Nullable Place place,
    @Nullable Place from,
    @Nullable Permission permissionBefore,
    long clusterTimeMillis,
    FeedEvent.@Nullable Detail detail) {
  private static final int FIXED_BYTES = 64;
  private static final int GUARD_BYTES = 16;

  /**
   * A place in the tree of a feed.
   *
   * @param path what follows the path of the feed's directory; empty for that directory itself
   * @param guards the directories above it that not everybody could list
   */
  public record Place(String path, List<Guard> guards) {
    public Place {
      guards = List.copyOf(guards);
    }

    private long bytes() {
      long bytes = path.getBytes(UTF_8).length;
      for (Guard each : guards) {
        bytes +=
            GUARD_BYTES + each.permission().owner().length() + each.permission().group().length();
      }
      return bytes;
    }
  }

  /**
   * The permission of a directory.
   *
   * @param depth 0 for the feed's directory, positive below it, and negative above it
   */
  public record Guard(int depth, Permission permission) {}

  /**
   * Returns the size that counts against the feed's limit. Stored totals depend on this formula.
   */
  public long bytes() {
    return FIXED_BYTES
        + (place == null ? 0 : place.bytes())
        + (from == null ? 0 : from.bytes())
        + (detail == null ? 0 : detail.bytes());
  }
}
