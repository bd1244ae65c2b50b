package io.oncefs.chunk.engine;

import java.lang.reflect.Proxy;

/** Provides an effect sink for tests that expect no effects. */
public final class FailingEffectSink {
  private FailingEffectSink() {}

  /** Returns a sink whose methods all fail the test. */
  public static EffectSink create() {
    return (EffectSink)
        Proxy.newProxyInstance(
            FailingEffectSink.class.getClassLoader(),
            new Class<?>[] {EffectSink.class},
            (self, method, arguments) -> {
              throw new AssertionError(method.getName());
            });
  }
}
