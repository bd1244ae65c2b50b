package io.oncefs.protocol.mirror;

import java.util.stream.Stream;

/**
 * Builds and recognizes the refusals to write to a mirror. They share their codes with other
 * refusals, and released servers mark them in no other way than by the end of the message. These
 * texts are therefore part of the wire protocol, and must not be reworded.
 */
public final class MirrorRefusals {
  private static final String READ_ONLY =
      " a mirror, which is read-only; write to the source that `oncefs mirror status` names";

  private static final String SWITCHING =
      " is read-only, because a switchover is moving its writers to another site";
  private static final String TAKEN_OVER =
      ", because another site has taken over; write to that site";
  private static final String FILE = "the file is in";

  /** The answer of the primary of a copy's tail to an ordinary writer. */
  public static final String BY_PRIMARY = FILE + READ_ONLY;

  private MirrorRefusals() {}

  /** Returns the masters' message for the directory of a mirror. */
  public static String ofTree(String path, SwitchStage stage) {
    return path + (stage.isSource() ? SWITCHING : " is" + READ_ONLY);
  }

  /** Returns the masters' message for a file in the directory of diverged data. */
  public static String ofDivergedFile(String path) {
    return "the file was moved to " + path + TAKEN_OVER;
  }

  /**
   * Returns whether a chunkserver's message with the code {@code PERMISSION_DENIED} is one of
   * these.
   */
  public static boolean isFromPrimary(String message) {
    return message.equals(BY_PRIMARY);
  }

  /** Returns whether a master's message with the code {@code READ_ONLY} is one of these. */
  public static boolean isFromMaster(String message) {
    return Stream.of(READ_ONLY, SWITCHING, TAKEN_OVER).anyMatch(message::endsWith);
  }
}
