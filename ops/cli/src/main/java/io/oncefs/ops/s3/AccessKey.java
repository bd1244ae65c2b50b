package io.oncefs.ops.s3;

/**
 * An S3 access key.
 *
 * @param token the bearer token with which the gateway acts as the user; empty for a key of a
 *     plaintext cluster
 */
public record AccessKey(String id, String secret, String user, String token) {
  /** Leaves out the secrets. */
  @Override
  public String toString() {
    return "access key " + id + " of " + user;
  }
}
