package io.oncefs.client;

/**
 * The storage policy that applies to a file or directory.
 *
 * @param policy the policy
 * @param path where it is set: on the file or directory itself, or on the nearest directory above
 *     it that has one
 */
public record StoragePolicyInfo(StoragePolicy policy, String path) {}
