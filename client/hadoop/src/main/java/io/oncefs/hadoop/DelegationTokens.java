package io.oncefs.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.Identity;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.TokenInfo;
import io.oncefs.client.TokenRequest;
import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.token.SecretManager;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenRenewer;
import org.jspecify.annotations.Nullable;

/** Issues, finds, renews and cancels Hadoop delegation tokens, which wrap bearer tokens. */
public final class DelegationTokens extends TokenRenewer {
  /** Hadoop creates the renewer through the service loader. */
  public DelegationTokens() {}

  /** Returns null unless the client has a certificate, because only that can issue tokens. */
  static @Nullable Token<?> issue(Session session, @Nullable String renewer) throws IOException {
    Identity caller = session.identity();
    if (!caller.method().equals("certificate")) {
      return null;
    }
    if (session.user().getRealUser() != null) {
      throw new AccessControlException(
          "OnceFS has no proxy users: a token for "
              + session.user().getUserName()
              + " would act as "
              + caller.user());
    }
    OnceFs fs = session.client();
    TokenRequest request = TokenRequest.forUser("");
    String secret = fs.issueToken(request);
    TokenInfo issued = describe(fs, secret);
    OnceFsTokenIdentifier identifier = new OnceFsTokenIdentifier();
    identifier.setOwner(new Text(caller.user()));
    identifier.setRenewer(new Text(renewer == null ? "" : renewer));
    identifier.setIssueDate(issued.expires().minus(request.lifetime()).toEpochMilli());
    identifier.setMaxDate(issued.renewableUntil().toEpochMilli());
    return new Token<>(
        identifier.getBytes(),
        secret.getBytes(UTF_8),
        OnceFsTokenIdentifier.KIND,
        new Text(session.uri().toString()));
  }

  @Override
  public boolean handleKind(Text kind) {
    return OnceFsTokenIdentifier.KIND.equals(kind);
  }

  @Override
  public boolean isManaged(Token<?> token) {
    return true;
  }

  @Override
  public long renew(Token<?> token, Configuration conf) throws IOException {
    try (SharedClient client = connectWith(token, conf)) {
      client.get().renewToken(TokenInfo.idOf(secret(token)));
      return describe(client.get(), secret(token)).expires().toEpochMilli();
    } catch (NotFound | PermissionDenied invalid) {
      throw new SecretManager.InvalidToken(invalid.getMessage());
    }
  }

  @Override
  public void cancel(Token<?> token, Configuration conf) throws IOException {
    try (SharedClient client = connectWith(token, conf)) {
      client.get().revokeToken(TokenInfo.idOf(secret(token)));
    } catch (NotFound | PermissionDenied invalid) {
      throw new SecretManager.InvalidToken(invalid.getMessage());
    }
  }

  /** A token may renew and revoke itself, so the renewer needs no identity of its own. */
  private static SharedClient connectWith(Token<?> token, Configuration conf) throws IOException {
    URI cluster = URI.create(token.getService().toString());
    return SharedClient.acquire(
        new SharedClient.Key(ClusterSettings.of(cluster, conf).withToken(secret(token)), null));
  }

  private static TokenInfo describe(OnceFs fs, String secret) throws OnceFsException {
    String id = TokenInfo.idOf(secret);
    return fs.tokens().stream()
        .filter(each -> each.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new NotFound("token " + id + " has expired or was revoked"));
  }

  static String secret(Token<?> token) {
    return new String(token.getPassword(), UTF_8);
  }
}
