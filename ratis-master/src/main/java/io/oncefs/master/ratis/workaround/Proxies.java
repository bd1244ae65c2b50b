package io.oncefs.master.ratis.workaround;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Provides the shared parts of the dynamic proxies that intercept a few methods of a large Ratis
 * interface. Supports {@link AddressedServer} and {@link VoteCountingTransport}; not a workaround
 * itself.
 */
final class Proxies {
  private Proxies() {}

  static @Nullable Object first(Object @Nullable [] arguments) {
    return arguments == null || arguments.length == 0 ? null : arguments[0];
  }

  /** Invokes the method on the target, and rethrows its exception unwrapped. */
  static @Nullable Object delegate(Object target, Method method, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
