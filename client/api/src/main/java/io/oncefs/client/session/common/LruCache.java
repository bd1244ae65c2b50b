package io.oncefs.client.session.common;

import io.oncefs.common.RecentlyUsed;
import java.util.Map;
import java.util.function.Function;

/**
 * A bounded cache that evicts the least recently used value and creates missing ones. Not
 * thread-safe.
 */
public final class LruCache<K, V> {
  private final Map<K, V> values;
  private final Function<K, V> factory;

  public LruCache(int max, Function<K, V> factory) {
    this.factory = factory;
    this.values = RecentlyUsed.map(max);
  }

  public V get(K key) {
    V value = values.get(key);
    if (value == null) {
      value = factory.apply(key);
      values.put(key, value);
    }
    return value;
  }
}
