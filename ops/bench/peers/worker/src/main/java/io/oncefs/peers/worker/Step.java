package io.oncefs.peers.worker;

/** An action that may fail. */
public interface Step {
  void run() throws Exception;
}
