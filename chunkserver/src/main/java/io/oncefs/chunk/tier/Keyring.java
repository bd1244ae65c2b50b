package io.oncefs.chunk.tier;

import io.oncefs.common.ClusterId;
import io.oncefs.runtime.Clock;

/**
 * What a chunkserver needs to encrypt and decrypt the images of its cluster.
 *
 * @param clock limits how long a data key is used without asking the service again
 */
public record Keyring(ClusterId cluster, KeyService service, Clock clock) {}
