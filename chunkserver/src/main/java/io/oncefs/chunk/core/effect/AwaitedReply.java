package io.oncefs.chunk.core.effect;

/** Identifies which reply a core is waiting for. */
public sealed interface AwaitedReply {
  /** The reply is ignored. */
  record Nothing() implements AwaitedReply {
    public static final Nothing INSTANCE = new Nothing();
  }

  /** A replica's vote; {@code replica} is its index in the chunk's description. */
  record VoteOf(int replica, long lsn) implements AwaitedReply {}

  /** The predecessor's writer table. Only the reply to the latest attempt counts. */
  record Writers(int attempt) implements AwaitedReply {}
}
