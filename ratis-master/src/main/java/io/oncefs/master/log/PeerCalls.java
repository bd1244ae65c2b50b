package io.oncefs.master.log;

import java.util.function.Consumer;

/** Asks the other nodes of a log how they stand. */
public interface PeerCalls {
  /** Why a node has not said how it stands. */
  enum Silence {
    /** No connection can be made to its address, as when its process has ended. */
    GONE,
    /** Nothing came in time, the connection broke, or another node has that address. */
    NO_ANSWER
  }

  /**
   * Asks one node; returns at once. One of the two is called, once, on any thread.
   *
   * @param logAddress host:port of its log
   * @param answer what {@link CommandLog#standing} of that very node said after this call was made
   */
  void ask(NodeId node, String logAddress, Consumer<PeerStatus> answer, Consumer<Silence> silence);
}
