package io.oncefs.master.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.Durations;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.tables.TableStore;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.IdReferences;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.SecurityChange.IssueToken;
import io.oncefs.protocol.SecurityChange.RotateKey;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.rpc.MasterService;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.protocol.security.TokenKey;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import io.oncefs.wire.security.Audit;
import io.oncefs.wire.security.Authenticator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Surrounds the service of a master that has certificates. It audits mutations and denials, guards
 * the use of file ids, attaches grants to replies, and has the leader rotate the key of the chunk
 * tokens.
 */
public final class SecureMasterService implements MasterService, AutoCloseable {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int TICKS_PER_RELOAD = 5;
  private static final long ROTATION_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final Pattern REQUEST_ID = Pattern.compile("request=RequestId\\[.*?](, )?");
  private static final Set<Code> ABOUT_THE_FILE = Set.of(Code.INVALID, Code.IS_A_DIRECTORY);
  private static final CallContext LEADER =
      CallContext.of("master", Role.ADMIN, List.of(), CallContext.Method.CERTIFICATE);

  private final MasterService service;
  private final SecuritySettings settings;
  private final Host host;
  private final BooleanSupplier leads;
  private final Supplier<MasterReply.NotLeader> referral;
  private final TableViews views;
  private final Audit audit;
  private final GrantIssuer grants;
  private final IdAccess ids = new IdAccess();
  private final @Nullable JwtVerifier jwts;
  private final EventLoop loop;
  private final AtomicBoolean rotating = new AtomicBoolean();
  private long ticks;

  /**
   * Makes the authenticator accept bearer tokens.
   *
   * @param leads whether this master is a ready leader
   * @param referral returns the reply that sends a client to the leader
   */
  public SecureMasterService(
      MasterService service,
      SecuritySettings settings,
      Authenticator authenticator,
      TableStore tables,
      BooleanSupplier leads,
      Supplier<MasterReply.NotLeader> referral,
      Host host)
      throws IOException {
    this.service = service;
    this.settings = settings;
    this.host = host;
    this.leads = leads;
    this.referral = referral;
    this.views = new TableViews(tables);
    this.audit = authenticator.audit();
    this.grants = new GrantIssuer(views, host.clock(), settings.chunkAccess());
    SecuritySettings.Jwt jwt = settings.jwt();
    this.jwts = jwt == null ? null : new JwtVerifier(jwt, host.clock());
    authenticator.acceptTokens(new BearerTokenVerifier(views, host.clock(), jwts));
    this.loop = host.newLoop("security");
  }

  public void start() {
    loop.execute(this::tick);
  }

  private void tick() {
    if (jwts != null && ++ticks % TICKS_PER_RELOAD == 0) {
      jwts.reload();
    }
    rotateIfDue();
    loop.after(TICK_NANOS, this::tick);
  }

  private void rotateIfDue() {
    if (isRotationDue() && rotating.compareAndSet(false, true)) {
      RequestId request = new RequestId(host.entropy().nextId(), 1);
      handle(LEADER, new RotateKey(request, Slice.EMPTY), reply -> rotating.set(false));
    }
  }

  private boolean isRotationDue() {
    if (settings.tls().mode() == TlsSettings.Mode.ALLOW || !leads.getAsBoolean()) {
      return false;
    }
    List<TokenKey> keys = views.read(TokenTables::keys);
    long period = Math.max(ROTATION_MILLIS, settings.chunkAccess().toMillis());
    return keys.isEmpty() || keys.get(keys.size() - 1).id() + period < host.clock().wallMillis();
  }

  @Override
  public void handle(CallContext caller, MasterRequest sent, Consumer<MasterReply> answer) {
    MasterRequest request = complete(caller, sent);
    MasterRequest asked = request instanceof MasterRequest.Witnessed read ? read.query() : request;
    if (asked instanceof MasterRequest.Query) {
      // A read is checked afterwards, when this master's tables are known to be current.
      service.handle(
          caller,
          request,
          reply -> answer.accept(finish(caller, asked, screen(caller, asked, reply))));
      return;
    }
    if (asked instanceof MasterRequest.RegisterServer) {
      // A new cluster logs its first key before a chunkserver's start, so that the heartbeat which
      // grants the first lease also brings the key.
      rotateIfDue();
    }
    Failed denied = refusalById(caller, asked);
    if (denied == null) {
      service.handle(caller, request, reply -> answer.accept(finish(caller, asked, reply)));
    } else {
      answer.accept(finish(caller, asked, leads.getAsBoolean() ? denied : referral.get()));
    }
  }

  /**
   * Replaces the answer to a read if the caller may not name its file by id. For clients without
   * handles, the leader must know every lookup that matters. So a follower refers these lookups to
   * the leader, and leaves refusals to it.
   */
  private MasterReply screen(CallContext caller, MasterRequest read, MasterReply reply) {
    if (reply instanceof MasterReply.Claimed claimed) {
      MasterReply screened = screen(caller, read, claimed.reply());
      return screened instanceof MasterReply.NotLeader
          ? screened
          : new MasterReply.Claimed(screened, claimed.claim());
    }
    boolean revealsNothing =
        reply instanceof MasterReply.NotLeader
            || (reply instanceof Failed failed && !ABOUT_THE_FILE.contains(failed.code()));
    Failed denied = revealsNothing ? null : refusalById(caller, read);
    if (leads.getAsBoolean()) {
      return denied == null ? reply : denied;
    }
    return denied != null || findsHiddenFile(caller, read, reply) ? referral.get() : reply;
  }

  private boolean findsHiddenFile(CallContext caller, MasterRequest read, MasterReply reply) {
    User user = caller.user();
    return user != null
        && !user.superuser()
        && views.read(rows -> IdAccess.findsHiddenFile(rows, user, read, reply));
  }

  private @Nullable Failed refusalById(CallContext caller, MasterRequest request) {
    User user = caller.user();
    return user == null
            || user.superuser()
            || (IdReferences.chunk(request) == null && IdReferences.files(request).isEmpty())
        ? null
        : views.read(rows -> ids.refusal(rows, user, caller.handles(), request));
  }

  /** Audits a request, and attaches the grant to its reply. */
  private MasterReply finish(CallContext caller, MasterRequest request, MasterReply reply) {
    MasterReply plain = reply instanceof MasterReply.Claimed it ? it.reply() : reply;
    boolean onlyBegun =
        plain instanceof MasterReply.Transaction step && !BeginAndCommit.hasCommitted(step);
    record(
        caller,
        onlyBegun && request instanceof BeginAndCommit whole ? whole.begin() : request,
        plain);
    User user = caller.user();
    FileHandle handle =
        user == null
                || user.superuser()
                || plain instanceof Failed
                || plain instanceof MasterReply.NotLeader
            ? null
            : views.read(rows -> ids.issue(rows, user, request, plain));
    return grants.attach(caller, request, explained(caller, request, reply), handle);
  }

  private static MasterReply explained(
      CallContext caller, MasterRequest request, MasterReply reply) {
    if (reply instanceof MasterReply.Claimed claimed) {
      return new MasterReply.Claimed(explained(caller, request, claimed.reply()), claimed.claim());
    } else if (reply instanceof Failed failed && failed.code() == Code.PERMISSION_DENIED) {
      String message = caller.explain(failed.message(), request);
      return message.getBytes(UTF_8).length > Limits.TEXT_BYTES_MAX
          ? reply
          : new Failed(failed.code(), message, failed.detail());
    }
    return reply;
  }

  /** Fills in the request fields that the master supplies, such as the secret of a new key. */
  private MasterRequest complete(CallContext caller, MasterRequest request) {
    if (request instanceof RotateKey rotate) {
      ByteBuffer secret = ByteBuffer.allocate(TokenKey.SECRET_BYTES);
      while (secret.hasRemaining()) {
        secret.putLong(host.entropy().nextLong());
      }
      return new RotateKey(rotate.request(), Slice.of(secret.array()));
    }
    if (request instanceof IssueToken issue && issue.user().isEmpty()) {
      return new IssueToken(
          issue.request(),
          issue.hash(),
          caller.principal(),
          issue.groups().isEmpty() ? caller.groups() : issue.groups(),
          issue.admin(),
          issue.lifetimeMillis(),
          issue.maxLifetimeMillis());
    }
    return request;
  }

  private void record(CallContext caller, MasterRequest request, MasterReply reply) {
    Failed failed = reply instanceof Failed it ? it : null;
    if (failed != null && failed.code() == Code.PERMISSION_DENIED) {
      audit.denial(caller, request.getClass().getSimpleName(), target(request), failed.message());
    } else if (isMutation(caller, request) && !(reply instanceof MasterReply.NotLeader)) {
      String error = failed == null ? "" : failed.code() + ": " + failed.message();
      String operation = request.getClass().getSimpleName();
      if (isRoutine(request)) {
        audit.routine(caller, operation, target(request), error);
      } else {
        audit.mutation(caller, operation, target(request), error);
      }
      if (reply instanceof MasterReply.Status status && !status.lostKey().isEmpty()) {
        audit.mutation(
            caller,
            "EndEncryption",
            "key " + status.lostKey() + " of " + status.status().path(),
            "");
      }
    }
  }

  /** These only add bytes, and a busy pipeline sends hundreds of them a second. */
  private static boolean isRoutine(MasterRequest request) {
    return (request instanceof TransactionChange
            && !(request instanceof TransactionChange.AbortTransaction))
        || request instanceof BeginAndCommit
        || request instanceof MasterRequest.OpenTail
        || request instanceof MasterRequest.SealChunk;
  }

  /** The servers' own seals, heartbeats and repairs are in the ordinary log and the metrics. */
  private static boolean isMutation(CallContext caller, MasterRequest request) {
    if (request instanceof MirrorChange mirror) {
      return !mirror.steps().stream().allMatch(MirrorStep.Heartbeat.class::isInstance);
    }
    return request instanceof MasterRequest.Change
        || request instanceof MasterRequest.AssignDuty
        || request instanceof MasterRequest.SwitchBalancing
        || request instanceof MasterRequest.RaiseFeatureLevel
        || request instanceof MasterRequest.RegisterServer
        || request instanceof MasterRequest.OpenTail
        || (request instanceof MasterRequest.SealChunk && caller.roles().contains(Role.CLIENT));
  }

  /** A request's text shows no secret and no content, because a slice prints only its length. */
  private static String target(MasterRequest request) {
    if (request instanceof BeginAndCommit whole) {
      return target(whole.begin())
          + whole.parts().stream()
              .map(each -> " " + (each.path().isEmpty() ? each.file() : each.path()))
              .collect(Collectors.joining());
    }
    if (request instanceof IssueToken issue) {
      return "token "
          + BearerToken.idOf(issue.hash())
          + (issue.admin() ? " with the admin role for " : " for ")
          + issue.user();
    }
    if (request instanceof MirrorChange mirror) {
      return mirror.path()
          + mirror.steps().stream()
              .map(each ->
                  " "
                      + each.getClass().getSimpleName()
                      + (each instanceof MirrorStep.SetLock set
                          ? " ." + set.path() + " (" + set.lock().describe() + ")"
                          : ""))
              .distinct()
              .collect(Collectors.joining());
    }
    if (request instanceof FileChange.ChangeLock lock) {
      return lock.path()
          + " "
          + lock.action().name().toLowerCase(Locale.ROOT)
          + (lock.ageMillis() == 0
              ? ""
              : " " + Durations.format(Duration.ofMillis(lock.ageMillis())));
    }
    if (request instanceof FileChange.SetPermission set) {
      return set.path()
          + (set.owner().isEmpty() ? "" : " owner " + set.owner())
          + (set.group().isEmpty() ? "" : " group " + set.group())
          + (set.mode() < 0 ? "" : " mode " + Integer.toOctalString(set.mode()));
    }
    List<String> paths =
        request instanceof MasterRequest.Change change && !(change instanceof TransactionChange)
            ? NamespaceOperations.paths(change)
            : List.of();
    // Omit the request id, because anyone who knows it can have the result repeated.
    return paths.isEmpty()
        ? REQUEST_ID.matcher(request.toString()).replaceFirst("")
        : String.join(" ", paths);
  }

  @Override
  public void close() {
    loop.close();
  }
}
