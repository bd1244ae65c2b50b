package io.oncefs.protocol;

import io.oncefs.common.Id128;

/**
 * Identifies one change, so that the masters answer a retry without applying it again.
 *
 * @param client a random id of the client
 * @param number counts the client's requests
 */
public record RequestId(Id128 client, long number) {}
