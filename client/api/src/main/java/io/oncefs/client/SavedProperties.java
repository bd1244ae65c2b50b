package io.oncefs.client;

import java.util.Optional;

/**
 * What a snapshot records about the original of one of its entries, besides the status, permissions
 * and attributes that the entry shows itself.
 *
 * @param finished whether the original was {@linkplain OnceFs#finish(String) final}
 * @param retention the retention that was set on the original itself
 * @param retentionUser who set that retention; empty for an administrator
 * @param maxNames its quota on names, or {@link QuotaInfo#UNLIMITED}
 * @param maxBytes its quota on bytes, or {@link QuotaInfo#UNLIMITED}
 * @param hasQuota whether it had a quota, even one without limits
 * @param storagePolicy the policy that was set on the original itself; always empty if the snapshot
 *     was taken below feature level 9
 */
public record SavedProperties(
    boolean finished,
    Optional<Retention> retention,
    String retentionUser,
    long maxNames,
    long maxBytes,
    boolean hasQuota,
    Optional<StoragePolicy> storagePolicy) {}
