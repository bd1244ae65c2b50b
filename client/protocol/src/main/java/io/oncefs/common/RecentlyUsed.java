package io.oncefs.common;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Creates bounded maps that forget the entry that was used least recently. */
public final class RecentlyUsed {
  private RecentlyUsed() {}

  /** Returns an empty, thread-safe map of at most {@code max} entries. */
  public static <K, V> Map<K, V> map(int max) {
    return Collections.synchronizedMap(
        new LinkedHashMap<>(16, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > max;
          }
        });
  }
}
