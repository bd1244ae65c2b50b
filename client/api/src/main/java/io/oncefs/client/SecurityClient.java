package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Limits;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.SecurityChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.MappedNames;
import io.oncefs.protocol.security.Permission;
import io.oncefs.runtime.Entropy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and sets permissions, and manages bearer tokens. */
final class SecurityClient {
  private static final int SECRET_BYTES = 32;
  private static final int REQUESTS_IN_FLIGHT = 64;

  private final ClusterSession session;
  private final NamespaceClient namespace;
  private final Entropy entropy;
  private volatile int knownLevel;

  SecurityClient(ClusterSession session, NamespaceClient namespace, Entropy entropy) {
    this.session = session;
    this.namespace = namespace;
    this.entropy = entropy;
  }

  int featureLevel() throws OnceFsException {
    return ExceptionMapper.await(session.ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class))
        .featureLevel();
  }

  /** Returns whether the cluster has reached a level. It asks only until that is so. */
  boolean supports(FeatureLevel level) throws OnceFsException {
    if (knownLevel < level.number()) {
      knownLevel = featureLevel();
    }
    return knownLevel >= level.number();
  }

  Identity whoami() throws OnceFsException {
    MasterReply.Caller caller =
        ExceptionMapper.await(session.ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class));
    return new Identity(caller.principal(), caller.role(), caller.groups(), caller.method());
  }

  Optional<String> identityWarning() throws OnceFsException {
    MasterReply.Caller caller =
        ExceptionMapper.await(session.ask(new MasterRequest.WhoAmI(), MasterReply.Caller.class));
    return Optional.of(caller.warning()).filter(text -> !text.isEmpty());
  }

  FilePermissions permissions(String path) throws OnceFsException {
    return ExceptionMapper.await(askPermissions(path, ""));
  }

  FilePermissions limitOfCopy(String from, String to) throws OnceFsException {
    return ExceptionMapper.await(askPermissions(from, TextChecks.path(to)));
  }

  Map<String, FilePermissions> permissions(List<String> paths) throws OnceFsException {
    Map<String, FilePermissions> found = new HashMap<>();
    for (int from = 0; from < paths.size(); from += REQUESTS_IN_FLIGHT) {
      Map<String, CompletableFuture<FilePermissions>> asked = new HashMap<>();
      for (String each : paths.subList(from, Math.min(paths.size(), from + REQUESTS_IN_FLIGHT))) {
        asked.put(each, askPermissions(each, ""));
      }
      for (Map.Entry<String, CompletableFuture<FilePermissions>> each : asked.entrySet()) {
        try {
          found.put(each.getKey(), ExceptionMapper.await(each.getValue()));
        } catch (NotFound | NotADirectory missing) {
          // A missing path is omitted from the result.
        }
      }
    }
    return found;
  }

  private CompletableFuture<FilePermissions> askPermissions(String path, String copyTo)
      throws InvalidArgument {
    MasterRequest request = new MasterRequest.GetPermission(TextChecks.path(path), copyTo);
    return session
        .ask(request, MasterReply.Permissions.class)
        .thenApply(MasterReply.Permissions::permission)
        .thenApply(found -> new FilePermissions(found.owner(), found.group(), found.mode()));
  }

  static void requireMode(int mode) throws InvalidArgument {
    if (mode < 0 || mode > Permission.MODE_MAX) {
      throw new InvalidArgument("a mode is between 0 and 01777 (octal)");
    }
  }

  void setMode(String path, int mode) throws OnceFsException {
    requireMode(mode);
    set(path, "", "", mode);
  }

  /**
   * Returns null if the path cannot be looked up. The change that follows then reports the reason.
   */
  @Nullable FilePermissions find(String path) throws OnceFsException {
    try {
      return permissions(path);
    } catch (NotFound | NotADirectory | PermissionDenied | InvalidArgument none) {
      return null;
    }
  }

  /** Sets as much as the caller may, in one change, and returns the result. */
  FilePermissions approximate(String path, FilePermissions given) throws OnceFsException {
    requireMode(given.mode());
    FilePermissions wanted =
        new FilePermissions(
            MappedNames.of(given.owner()), MappedNames.of(given.group()), given.mode());
    FilePermissions current = permissions(path);
    String owner = wanted.owner().equals(current.owner()) ? "" : wanted.owner();
    String group = wanted.group().equals(current.group()) ? "" : wanted.group();
    if (!owner.isEmpty() || !group.isEmpty()) {
      Identity caller = whoami();
      boolean admin = caller.role().equals("admin");
      if (!admin) {
        owner = "";
      }
      if (!admin && !caller.groups().contains(group)) {
        group = "";
      }
    }
    FilePermissions result =
        new FilePermissions(
                owner.isEmpty() ? current.owner() : owner,
                group.isEmpty() ? current.group() : group,
                wanted.mode())
            .limitedBy(wanted);
    if (!result.equals(current)) {
      set(path, owner, group, result.mode());
    }
    return result;
  }

  void set(String path, String owner, String group, int mode) throws OnceFsException {
    String checked = TextChecks.path(path);
    namespace.change(id ->
        new FileChange.SetPermission(
            id, checked, MappedNames.of(owner), MappedNames.of(group), mode));
  }

  String issue(TokenRequest wanted) throws OnceFsException {
    ByteBuffer secret = ByteBuffer.allocate(SECRET_BYTES);
    while (secret.hasRemaining()) {
      secret.putLong(entropy.nextLong());
    }
    String token =
        BearerToken.PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret.array());
    change(id ->
        new SecurityChange.IssueToken(
            id,
            BearerToken.hashOf(token),
            MappedNames.of(wanted.user()),
            wanted.groups().stream().map(MappedNames::of).toList(),
            wanted.admin(),
            TimeUnit.MILLISECONDS.convert(wanted.lifetime()),
            TimeUnit.MILLISECONDS.convert(wanted.maxLifetime())));
    return token;
  }

  void change(Function<RequestId, MasterRequest.Change> change) throws OnceFsException {
    ExceptionMapper.await(session.change(change, MasterReply.Deleted.class));
  }

  List<TokenInfo> tokens() throws OnceFsException {
    List<TokenInfo> all = new ArrayList<>();
    List<BearerToken> page;
    do {
      String after = all.isEmpty() ? "" : all.get(all.size() - 1).id();
      MasterRequest request = new MasterRequest.ListTokens(after, Limits.PAGE_MAX);
      page = ExceptionMapper.await(session.ask(request, MasterReply.Tokens.class)).tokens();
      for (BearerToken each : page) {
        all.add(
            new TokenInfo(
                each.id(),
                each.user(),
                each.groups(),
                each.admin(),
                Instant.ofEpochMilli(each.expiresMillis()),
                Instant.ofEpochMilli(each.renewableUntilMillis()),
                each.issuer()));
      }
    } while (page.size() == Limits.PAGE_MAX);
    return all;
  }
}
