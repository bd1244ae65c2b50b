package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.ADMIN;
import static io.oncefs.protocol.CallContext.Role.CLIENT;

import io.oncefs.common.Slice;
import java.util.List;

/** A change to the masters' bearer tokens or token keys. */
public sealed interface SecurityChange extends MasterRequest.Change {

  /**
   * Registers a bearer token. The caller chooses the secret and sends only its hash.
   *
   * @param user empty for the caller itself, with its own groups
   * @param maxLifetimeMillis how long renewals can keep it valid
   */
  @SentBy(CLIENT)
  record IssueToken(
      RequestId request,
      Slice hash,
      String user,
      List<String> groups,
      boolean admin,
      long lifetimeMillis,
      long maxLifetimeMillis)
      implements SecurityChange {
    public IssueToken {
      groups = List.copyOf(groups);
    }
  }

  /** Starts the lifetime of a bearer token again, unless it has expired. */
  @SentBy(CLIENT)
  record RenewToken(RequestId request, String id) implements SecurityChange {}

  /** Ends a bearer token. */
  @SentBy(CLIENT)
  record RevokeToken(RequestId request, String id) implements SecurityChange {}

  /**
   * Adds a key for chunk tokens, and drops the oldest one.
   *
   * @param secret filled in by the leader
   */
  @SentBy(ADMIN)
  record RotateKey(RequestId request, Slice secret) implements SecurityChange {}
}
