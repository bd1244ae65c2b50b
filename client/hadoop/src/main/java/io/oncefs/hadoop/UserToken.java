package io.oncefs.hadoop;

import io.oncefs.client.TokenInfo;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the delegation token that a Hadoop user holds for a cluster. It stays equal when that
 * token is replaced by another of the same owner, so one client serves all of them.
 *
 * @param owner the OnceFS user of the token; empty if its identifier names none
 * @param id tells tokens without an owner apart, because they may be of different users; otherwise
 *     empty
 */
record UserToken(UserGroupInformation user, String service, String owner, String id) {
  /** Returns null if the user has no token for the service. */
  static @Nullable UserToken of(UserGroupInformation user, String service) {
    Token<?> token = find(user, service);
    if (token == null) {
      return null;
    }
    String owner = ownerOf(token);
    return new UserToken(
        user,
        service,
        owner,
        owner.isEmpty() ? TokenInfo.idOf(DelegationTokens.secret(token)) : "");
  }

  /** Returns a supplier of the secret of the owner's latest token. */
  Supplier<String> secrets() {
    AtomicReference<String> latest = new AtomicReference<>("");
    return () -> {
      Token<?> token = find(user, service);
      if (token != null && ownerOf(token).equals(owner)) {
        latest.set(DelegationTokens.secret(token));
      }
      return Objects.requireNonNull(latest.get());
    };
  }

  private static @Nullable Token<?> find(UserGroupInformation user, String service) {
    for (Token<?> each : user.getTokens()) {
      if (OnceFsTokenIdentifier.KIND.equals(each.getKind())
          && service.equals(each.getService().toString())) {
        return each;
      }
    }
    return null;
  }

  private static String ownerOf(Token<?> token) {
    OnceFsTokenIdentifier identifier = new OnceFsTokenIdentifier();
    try {
      identifier.readFields(new DataInputStream(new ByteArrayInputStream(token.getIdentifier())));
      return identifier.getOwner().toString();
    } catch (IOException notIssuedByThisConnector) {
      return "";
    }
  }
}
