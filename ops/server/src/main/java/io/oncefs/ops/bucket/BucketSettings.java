package io.oncefs.ops.bucket;

import io.oncefs.chunk.tier.BucketClient;
import io.oncefs.common.Printable;
import io.oncefs.protocol.ChunkRequest.TierTask;
import io.oncefs.protocol.tier.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.TransitionStorageClass;

/**
 * Finds the settings of a bucket that keep a tier or an archive from freeing, keeping or reading
 * its objects.
 */
final class BucketSettings {
  /** The storage classes whose objects must be restored before they can be read. */
  private static final Set<TransitionStorageClass> ARCHIVES =
      Set.of(TransitionStorageClass.GLACIER, TransitionStorageClass.DEEP_ARCHIVE);

  private final S3Client client;
  private final Tier tier;
  private final Use use;
  private final AwsRequestOverrideConfiguration options;
  private final List<String> unreadable = new ArrayList<>();
  private @Nullable RuntimeException outage;

  /** What the bucket holds below the prefix. */
  enum Use {
    /** The keys begin with the cluster's id. */
    TIER(
        "[0-9a-f/-]*",
        "chunks",
        " expires the tier's objects, which loses data",
        " archives the tier's objects, and their files then cannot be read"),
    ARCHIVE(
        ".*",
        "objects",
        " expires the archive's objects, which a restore needs",
        " moves the archive's objects to a storage class that a restore cannot read");

    private final String keyStart;
    private final String contents;
    private final String expiration;
    private final String transition;

    Use(String keyStart, String contents, String expiration, String transition) {
      this.keyStart = keyStart;
      this.contents = contents;
      this.expiration = expiration;
      this.transition = transition;
    }
  }

  BucketSettings(S3Client client, Tier tier, Use use, AwsRequestOverrideConfiguration options) {
    this.use = use;
    this.client = client;
    this.tier = tier;
    this.options = options;
  }

  /**
   * Returns what may be wrong with the bucket.
   *
   * @throws BucketClient.Expiring if a rule takes away the objects of a tier, which has no other
   *     copy
   * @throws IOException if the bucket of a tier fails to show its rules, although it may have some
   */
  List<String> warnings() throws IOException {
    List<LifecycleRule> rules = read("lifecycle rules", this::rules, List.of());
    List<String> warnings = new ArrayList<>();
    for (LifecycleRule each : rules) {
      String rule =
          "the bucket's lifecycle rule '"
              + Printable.of(Objects.requireNonNullElse(each.id(), ""))
              + "'";
      LifecycleExpiration expiration = each.expiration();
      if (expiration != null && (expiration.days() != null || expiration.date() != null)) {
        warnings.add(rule + use.expiration);
      }
      if (each.transitions().stream()
          .map(transition -> transition.storageClass())
          .anyMatch(to -> to != null && ARCHIVES.contains(to))) {
        warnings.add(rule + use.transition);
      }
    }
    if (use == Use.TIER && !warnings.isEmpty()) {
      throw new BucketClient.Expiring(warnings.get(0));
    } else if (use == Use.TIER && outage != null) {
      throw new IOException("cannot read the bucket's lifecycle rules", outage);
    } else if (use == Use.TIER && !unreadable.isEmpty()) {
      unreadable.clear();
      warnings.add(TierTask.RULES_UNREADABLE);
    }
    if (read("versioning", this::isVersioned, false)
        && rules.stream().allMatch(each -> each.noncurrentVersionExpiration() == null)) {
      warnings.add(
          "the bucket has versioning, so deleted "
              + use.contents
              + " keep their space; add a lifecycle rule that"
              + " expires noncurrent versions");
    }
    if (read("object lock", this::isLocked, false)) {
      warnings.add(
          "the bucket has object lock, so deleted "
              + use.contents
              + " keep their space while they are locked");
    }
    if (!unreadable.isEmpty()) {
      warnings.add(
          "these settings of the bucket could not be read, so check them yourself: "
              + String.join(", ", unreadable));
    }
    return warnings;
  }

  /**
   * Returns {@code absent} if the bucket lacks the setting, the store does not know it, or it
   * cannot be read.
   */
  private <T> T read(String name, Supplier<T> setting, T absent) {
    try {
      return setting.get();
    } catch (SdkException | UncheckedIOException failed) {
      int status = failed instanceof AwsServiceException refused ? refused.statusCode() : 0;
      if (status != 404 && status != 405 && status != 501) {
        unreadable.add(name);
      }
      if (status == 0 || (status >= 500 && status != 501)) {
        outage = failed;
      }
      return absent;
    }
  }

  private boolean isVersioned() {
    return client
            .getBucketVersioning(
                request -> request.bucket(tier.bucket()).overrideConfiguration(options))
            .status()
        == BucketVersioningStatus.ENABLED;
  }

  private boolean isLocked() {
    ObjectLockConfiguration lock =
        client
            .getObjectLockConfiguration(
                request -> request.bucket(tier.bucket()).overrideConfiguration(options))
            .objectLockConfiguration();
    return lock != null && lock.objectLockEnabled() == ObjectLockEnabled.ENABLED;
  }

  /** Returns the enabled rules that may apply to objects of the tier. */
  private List<LifecycleRule> rules() {
    return client
        .getBucketLifecycleConfiguration(
            request -> request.bucket(tier.bucket()).overrideConfiguration(options))
        .rules()
        .stream()
        .filter(each -> each.status() == ExpirationStatus.ENABLED && mayApply(each))
        .toList();
  }

  /** A tier's objects have no tags. */
  @SuppressWarnings("deprecation") // Buckets still have rules with a prefix outside the filter.
  private boolean mayApply(LifecycleRule rule) {
    LifecycleRuleFilter filter = rule.filter();
    String prefix = rule.prefix();
    if (filter != null) {
      if (filter.tag() != null || (filter.and() != null && !filter.and().tags().isEmpty())) {
        return false;
      }
      prefix = filter.and() == null ? filter.prefix() : filter.and().prefix();
    }
    if (prefix == null || tier.prefix().startsWith(prefix)) {
      return true;
    }

    return prefix.startsWith(tier.prefix())
        && prefix.substring(tier.prefix().length()).matches(use.keyStart);
  }
}
