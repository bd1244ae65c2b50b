package io.oncefs.ops.archive;

import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Slice;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.ops.bucket.S3BucketClient;
import io.oncefs.protocol.tier.Tier;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the objects of an archive in an S3-compatible bucket. */
final class BucketArchive implements ArchiveStore {
  private static final int PAGE = 1_000;

  private final Tier bucket;
  private final String prefix;
  private final S3BucketClient client;

  /**
   * @param bucket its name is that of the section in the credentials file
   */
  BucketArchive(Tier bucket, String prefix, String credentialsFile) {
    this.bucket = bucket;
    this.prefix = prefix;
    TierSettings defaults = TierSettings.DEFAULT;
    this.client =
        new S3BucketClient(
            new TierSettings(
                credentialsFile,
                defaults.bytesPerSecond(),
                defaults.cacheBytes(),
                defaults.blockBytes()));
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    client.put(bucket, prefix + name, BucketClient.Content.of(Slice.of(bytes)));
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    Slice bytes = client.get(bucket, prefix + name, 0, OBJECT_BYTES_MAX);
    return bytes.length() == 0 ? null : bytes.toBytes();
  }

  @Override
  public List<String> list(String directory, String after) throws IOException {
    return client
        .list(bucket, prefix + directory, after.isEmpty() ? "" : prefix + after, PAGE)
        .stream()
        .map(each -> each.key().substring(prefix.length()))
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    client.delete(bucket, prefix + name);
  }

  @Override
  public List<String> inspect() throws IOException {
    return client.inspectArchive(
        new Tier(
            bucket.name(),
            bucket.endpoint(),
            bucket.region(),
            bucket.bucket(),
            bucket.prefix() + prefix,
            1));
  }

  @Override
  public String location() {
    return bucket.url();
  }

  @Override
  public void close() {
    client.close();
  }
}
