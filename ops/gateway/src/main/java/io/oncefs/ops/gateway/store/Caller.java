package io.oncefs.ops.gateway.store;

import io.oncefs.client.OnceFs;

/**
 * A user, and a client that has that user's permissions.
 *
 * @param secure whether the cluster checks permissions
 */
public record Caller(OnceFs fs, String user, boolean secure) {}
