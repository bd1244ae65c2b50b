package io.oncefs.protocol.rpc;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Receives the outcome of one call. Exactly one method is called, once, on any thread. It must not
 * block.
 */
public interface CallListener<R> {
  void onReply(R reply);

  void onFailure(CallFailure failure, String detail);

  /** Creates a listener from two callbacks. On hot paths, a dedicated class allocates less. */
  static <R> CallListener<R> of(
      Consumer<? super R> onReply, BiConsumer<CallFailure, String> onFailure) {
    return new CallListener<>() {
      @Override
      public void onReply(R reply) {
        onReply.accept(reply);
      }

      @Override
      public void onFailure(CallFailure failure, String detail) {
        onFailure.accept(failure, detail);
      }
    };
  }
}
