package io.oncefs.ops.bucket;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * How a server reaches the bucket of a tier: a section of the credentials file.
 *
 * @param keys null if a role gives the credentials
 * @param role null if there are keys
 * @param caFile the CAs of the store's certificate; empty for those that the JDK trusts
 * @param pathStyle whether the bucket is named in the path; null for the endpoint's default
 * @param proxy the URL of an HTTP proxy; empty for direct connections
 */
record TierAccess(
    @Nullable AwsCredentials keys,
    @Nullable Role role,
    String caFile,
    @Nullable Boolean pathStyle,
    String proxy) {
  /** The services that issue temporary credentials. */
  enum Source {
    WEB_IDENTITY,
    CONTAINER,
    INSTANCE
  }

  /** A source of temporary credentials. An empty text stands for the platform's default. */
  record Role(Source source, String arn, String tokenFile, String endpoint) {}
}
