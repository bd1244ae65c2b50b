package io.oncefs.ops.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileInfo;
import io.oncefs.client.Identity;
import io.oncefs.client.Interrupted;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.TokenInfo;
import io.oncefs.client.TokenRequest;
import io.oncefs.protocol.mirror.BucketRuleFiles;
import io.oncefs.protocol.security.MappedNames;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.real.SystemEntropy;
import io.oncefs.runtime.real.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Stores the access keys in the cluster, so that all gateways share them.
 *
 * <pre>
 * /.s3/keys/ID         an empty file with the key in its attributes; only gateways can reach it
 * /.s3/keys/rules/     the rules of buckets; /.s3/rules/ on a plaintext cluster
 * /.s3/keys/expiring/  the streams that can expire; /.s3/expiring/ on a plaintext cluster
 * /.s3/uploads/USER/   the user's unfinished uploads
 * </pre>
 *
 * <p>S3 signatures need the secret itself, so it cannot be stored as a hash.
 */
public final class AccessKeys {
  /** Holds everything that the gateways keep in the cluster. No bucket can have this name. */
  public static final String HOME = "/.s3";

  /** Has a directory for each user. */
  public static final String UPLOADS = HOME + "/uploads";

  /**
   * How long a gateway may admit requests without a key, from the start of a lookup that found
   * none. {@link #create} waits for twice as long, so no gateway does once it has returned.
   */
  public static final Duration ABSENCE_CACHED = Duration.ofMillis(50);

  private static final String KEYS = HOME + "/keys";

  /** Earlier versions find no secret in such a key, and so refuse it instead of letting it read. */
  private static final String INGEST_SECRET = "ingest-secret";

  private static final String ID_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  private static final String SECRET_LETTERS = ID_LETTERS + "abcdefghijklmnopqrstuvwxyz";
  private static final Pattern ID = Pattern.compile("OFS[A-Z2-7]{17}");
  private static final Duration LIFETIME = Duration.ofDays(3_650);
  private static final int PUBLIC = Integer.parseInt("755", 8);
  private static final int PRIVATE = Integer.parseInt("700", 8);

  private final OnceFs fs;

  /** Uses the client of an administrator, or of a gateway, which only reads. */
  public AccessKeys(OnceFs fs) {
    this.fs = fs;
  }

  /**
   * Returns the directory for the rules of buckets. On a secure cluster, only gateways can reach
   * it. Rules from before a move to TLS do not carry over, because nothing has proved their users.
   */
  public static String rulesDirectory(boolean secure) {
    return BucketRuleFiles.directory(secure);
  }

  /**
   * Returns the directory that lists the streams that can expire. It is protected like the rules.
   */
  public static String expiringDirectory(boolean secure) {
    return (secure ? KEYS : HOME) + "/expiring";
  }

  /** Whether a key was ever created. Revoking the last key does not open a gateway again. */
  public boolean areRequired() throws OnceFsException {
    return fs.exists(KEYS);
  }

  /** Fails unless the masters answer and let this client read the keys. */
  public void checkReadable() throws OnceFsException {
    if (areRequired()) {
      var _ = fs.list(KEYS, "", 1);
    }
  }

  /** Creates a key for a user. */
  public AccessKey create(String user, List<String> groups) throws OnceFsException {
    return create(user, groups, false);
  }

  /** Creates a key that only the ingest route accepts. */
  public AccessKey createForIngest(String user, List<String> groups) throws OnceFsException {
    return create(user, groups, true);
  }

  private AccessKey create(String name, List<String> groupNames, boolean ingestOnly)
      throws OnceFsException {
    String user = User.checkName("user", MappedNames.of(name));
    List<String> groups = User.checkGroups(groupNames.stream().map(MappedNames::of).toList());
    Identity caller = fs.whoami();
    String token = "";
    String issuer = "";
    if (!caller.method().equals("none")) {
      // Only an administrator gets past the first of these.
      claim(HOME, "admin", PUBLIC);
      claim(UPLOADS, "admin", PUBLIC);
      claim(UPLOADS + "/" + user, user, PRIVATE);
      claim(KEYS, User.GATEWAY, PRIVATE);
      token = fs.issueToken(new TokenRequest(user, groups, false, LIFETIME, LIFETIME));
      issuer = caller.user();
    }
    AccessKey key =
        new AccessKey(
            "OFS" + random(ID_LETTERS, 17),
            random(SECRET_LETTERS, 40),
            user,
            token,
            issuer,
            ingestOnly);
    fs.newFile(KEYS + "/" + key.id())
        .attribute(ingestOnly ? INGEST_SECRET : "secret", key.secret().getBytes(UTF_8))
        .attribute("user", user.getBytes(UTF_8))
        .attribute("token", token.getBytes(UTF_8))
        .attribute("issuer", issuer.getBytes(UTF_8))
        .create();
    if (token.isEmpty()) {
      awaitGateways();
    }
    return key;
  }

  private static void awaitGateways() throws Interrupted {
    try {
      Threads.pause(ABSENCE_CACHED.multipliedBy(2));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new Interrupted("interrupted after the access key was created");
    }
  }

  private void claim(String directory, String owner, int mode) throws OnceFsException {
    fs.mkdirs(directory);
    fs.chown(directory, owner, "");
    fs.chmod(directory, mode);
  }

  private static String random(String letters, int length) {
    Entropy entropy = new SystemEntropy();
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(letters.charAt(Math.floorMod(entropy.nextLong(), letters.length())));
    }
    return text.toString();
  }

  /** Returns the key with an id, which may be any text. */
  public Optional<AccessKey> find(String id) throws OnceFsException {
    if (!ID.matcher(id).matches()) {
      return Optional.empty();
    }
    try {
      Map<String, byte[]> stored = fs.attributes(KEYS + "/" + id);
      Function<String, String> text =
          name -> new String(stored.getOrDefault(name, new byte[0]), UTF_8);
      boolean ingestOnly = stored.containsKey(INGEST_SECRET);
      return Optional.of(
              new AccessKey(
                  id,
                  text.apply(ingestOnly ? INGEST_SECRET : "secret"),
                  text.apply("user"),
                  text.apply("token"),
                  text.apply("issuer"),
                  ingestOnly))
          .filter(key -> !key.secret().isEmpty() && User.isValidName(key.user()));
    } catch (NotFound none) {
      return Optional.empty();
    }
  }

  /** Returns all keys, sorted by id. */
  public List<AccessKey> list() throws OnceFsException {
    List<AccessKey> keys = new ArrayList<>();
    if (areRequired()) {
      for (FileInfo each : fs.list(KEYS)) {
        find(each.name()).ifPresent(keys::add);
      }
    }
    return keys;
  }

  /**
   * Revokes a key and its token.
   *
   * @throws NotFound if there is no such key
   */
  public void revoke(String id) throws OnceFsException {
    AccessKey key = find(id).orElseThrow(() -> new NotFound("no such access key: " + id));
    try {
      if (!key.token().isEmpty()) {
        fs.revokeToken(TokenInfo.idOf(key.token()));
      }
    } catch (NotFound revokedAlready) {
      // By `token revoke`, or by an earlier attempt.
    }
    fs.delete(KEYS + "/" + id, false);
    fs.emptyTrash(KEYS + "/" + id);
  }
}
