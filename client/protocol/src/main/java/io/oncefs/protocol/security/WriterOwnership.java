package io.oncefs.protocol.security;

import io.oncefs.common.Id128;
import io.oncefs.common.WriterId;

/**
 * Says which user a writer belongs to. That follows from the writer's id, so no table is needed.
 *
 * <p>A name of the form {@code @alice/job} belongs to alice. Any other name belongs to the owner of
 * the file. The last 32 bits of a random id are a hash of its user and its other bits.
 */
public final class WriterOwnership {
  private static final long TAG = 0xffff_ffffL;

  private WriterOwnership() {}

  /** Turns random bits into the id of a writer that belongs to the user. */
  public static Id128 randomIdOf(String user, Id128 random) {
    long untagged = random.low() & ~TAG;
    long tag =
        BearerToken.hashOf(user + " " + random.high() + " " + untagged).buffer().getInt() & TAG;
    return new Id128(random.high(), untagged | tag);
  }

  /** Whether the writer belongs to the user. */
  public static boolean belongsTo(WriterId writer, String user, boolean ownsFile) {
    String text = writer.text();
    if (!writer.isNamed()) {
      Id128 id = Id128.parse(text);
      return randomIdOf(user, id).equals(id);
    }
    boolean namesUser = text.startsWith("@") && text.contains("/");
    return namesUser ? text.startsWith("@" + user + "/") : ownsFile;
  }
}
