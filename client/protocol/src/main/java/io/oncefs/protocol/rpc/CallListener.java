package io.oncefs.protocol.rpc;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Hears the outcome of one call: exactly one of the two, once, on any thread; must not block. */
public interface CallListener<R> {
  void onReply(R reply);

  void onFailure(CallFailure failure, String detail);

  /** Hands on what it hears. Where thousands a second are made, a class of its own costs less. */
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
