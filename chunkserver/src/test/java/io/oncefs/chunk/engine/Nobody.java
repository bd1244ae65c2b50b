package io.oncefs.chunk.engine;

import java.lang.reflect.Proxy;

/** For those who want nothing of anybody. */
public final class Nobody {
  private Nobody() {}

  /** Fails whoever calls it. */
  public static EffectSink outside() {
    return (EffectSink)
        Proxy.newProxyInstance(
            Nobody.class.getClassLoader(),
            new Class<?>[] {EffectSink.class},
            (self, method, arguments) -> {
              throw new AssertionError(method.getName());
            });
  }
}
