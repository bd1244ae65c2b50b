package io.oncefs.hadoop;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.Identity;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.jspecify.annotations.Nullable;

/**
 * One file system's access to a cluster, for the Hadoop user who created it. Its client follows
 * that user's delegation token. A token of another owner gets another client.
 *
 * <p>The clients are released when the session is closed or garbage-collected. Streams therefore
 * hold their session, and operations run in {@link #call} or {@link #run}.
 */
final class Session implements Closeable {

  private final URI uri;
  private final ClusterSettings configured;
  private final UserGroupInformation user;

  /** Earlier clients stay, because streams may still use them. */
  private final Map<SharedClient.Key, SharedClient> clients = new HashMap<>();

  private SharedClient.@Nullable Key currentKey;

  private volatile @Nullable Identity identity;
  private boolean closed;

  Session(URI uri, Configuration conf) throws IOException {
    this.uri = uri;
    this.configured = ClusterSettings.of(uri, conf);
    this.user = UserGroupInformation.getCurrentUser();
    // Reports invalid settings at once.
    client();
  }

  URI uri() {
    return uri;
  }

  UserGroupInformation user() {
    return user;
  }

  synchronized OnceFs client() throws IOException {
    if (closed) {
      throw new IOException("Filesystem closed");
    }
    SharedClient.Key key = new SharedClient.Key(configured, UserToken.of(user, uri.toString()));
    SharedClient client = clients.get(key);
    if (client == null) {
      client = SharedClient.acquire(key);
      clients.put(key, client);
    }
    if (!key.equals(currentKey)) {
      currentKey = key;
      identity = null;
    }
    return client.get();
  }

  /**
   * Runs an operation on a path, keeps the clients open meanwhile, and converts their exceptions.
   */
  <T extends @Nullable Object> T call(String path, Errors.Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (OnceFsException failed) {
      throw Errors.convert(path, failed);
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** Like {@link #call}, for an operation without a result. */
  void run(String path, Errors.Action action) throws IOException {
    call(
        path,
        () -> {
          action.run();
          return true;
        });
  }

  /** Returns who the cluster takes this session for. */
  Identity identity() throws IOException {
    Identity known = identity;
    if (known == null) {
      known = client().whoami();
      identity = known;
    }
    return known;
  }

  /** Returns a file's etag. */
  static String etag(FileInfo info) {
    long revision = info.revisions().at(info.length());
    return info.id()
        + "-"
        + info.length()
        + "-"
        + info.modifiedMillis()
        + (revision == 0 ? "" : "-r" + revision);
  }

  /** A plaintext cluster records no owners. Hadoop checks them, so it gets the current user. */
  OnceFsFileStatus status(FileInfo info, FilePermissions stored) throws IOException {
    FilePermissions shown = stored;
    if (stored.owner().isEmpty() && identity().method().equals("none")) {
      String name = user.getShortUserName();
      shown =
          new FilePermissions(
              name, stored.group().isEmpty() ? name : stored.group(), stored.mode());
    }
    return new OnceFsFileStatus(
        info, shown, new Path(uri.getScheme(), uri.getAuthority(), info.path()), etag(info));
  }

  /** Returns the status of a path, and treats a path below a file as missing. */
  OnceFsFileStatus status(String path) throws IOException {
    OnceFs fs = client();
    return status(Namespace.stat(fs, path), fs.permissions(path));
  }

  /** Throws unless the mode of a path permits the action. */
  void checkAccess(String path, FsAction action) throws IOException {
    FileStatus file = status(path);
    Identity caller = identity();
    FsPermission mode = file.getPermission();
    FsAction permitted =
        caller.user().equals(file.getOwner())
            ? mode.getUserAction()
            : caller.groups().contains(file.getGroup())
                ? mode.getGroupAction()
                : mode.getOtherAction();
    if (!caller.role().equals("admin") && !permitted.implies(action)) {
      throw new AccessControlException(caller.user() + " lacks " + action.SYMBOL + " on " + path);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    clients.values().forEach(SharedClient::close);
  }
}
