package io.oncefs.chunk.tier;

import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A bucket in memory that counts the bytes that are downloaded. */
public final class MemoryBucket implements BucketClient {
  final NavigableMap<String, byte[]> objects = new TreeMap<>();
  long downloaded;

  @Override
  public void put(Tier tier, String key, Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (bytes.size() < content.length()) {
      bytes.writeBytes(content.read(bytes.size()).toBytes());
    }
    objects.put(key, bytes.toByteArray());
  }

  @Override
  public void putIfAbsent(Tier tier, String key, Content content) throws IOException {
    if (!objects.containsKey(key)) {
      put(tier, key, content);
    }
  }

  @Override
  public Slice get(Tier tier, String key, long offset, int length) {
    byte[] object = objects.getOrDefault(key, new byte[0]);
    int from = (int) Math.min(offset, object.length);
    int count = Math.min(length, object.length - from);
    downloaded += count;
    return Slice.copyOf(object, from, count);
  }

  @Override
  public List<Entry> list(Tier tier, String prefix, String startAfter, int max) {
    return objects.tailMap(startAfter, false).entrySet().stream()
        .filter(each -> each.getKey().startsWith(prefix))
        .limit(max)
        .map(each -> new Entry(each.getKey(), each.getValue().length))
        .toList();
  }

  @Override
  public void delete(Tier tier, String key) {
    objects.remove(key);
  }

  @Override
  public List<String> inspect(Tier tier) {
    return List.of();
  }

  @Override
  public List<String> tiersWithCredentials() {
    return List.of();
  }

  @Override
  public void throttle(int bytes) {}
}
