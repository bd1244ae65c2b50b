package io.oncefs.chunk.store;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** Intercepts the calls to a store, to inject failures or concurrent changes. */
public interface StoreInterceptor {
  /**
   * Runs for each call, and may throw to make the call fail.
   *
   * @param call the name of the method
   * @param argument the call's first argument, which is usually the chunk
   */
  void intercept(String call, @Nullable Object argument) throws StoreException;

  /** Wraps the store so that the interceptor runs before each call. */
  static ChunkStore beforeCalls(ChunkStore store, StoreInterceptor interceptor) {
    return around(store, interceptor, (call, argument) -> {});
  }

  /** Wraps the store so that the interceptor runs after each call, before the call returns. */
  static ChunkStore afterCalls(ChunkStore store, StoreInterceptor interceptor) {
    return around(store, (call, argument) -> {}, interceptor);
  }

  private static ChunkStore around(
      ChunkStore store, StoreInterceptor before, StoreInterceptor after) {
    return (ChunkStore)
        Proxy.newProxyInstance(
            StoreInterceptor.class.getClassLoader(),
            new Class<?>[] {ChunkStore.class},
            (self, method, arguments) -> {
              Object argument = arguments == null ? null : arguments[0];
              before.intercept(method.getName(), argument);
              try {
                Object result = method.invoke(store, arguments);
                after.intercept(method.getName(), argument);
                return result;
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }
}
