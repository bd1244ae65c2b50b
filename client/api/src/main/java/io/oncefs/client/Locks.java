package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.ChangeLock.Action;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.TreeLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Manages the locks of directory trees. Files in a locked tree can be created, appended to and
 * renamed within it, but only {@linkplain OnceFs#setRetention retention} removes bytes from them.
 * Any other removal throws {@link ReadOnly}, also for an administrator.
 *
 * <p>Only administrators can change locks. Each change can be repeated safely. Thread-safe.
 */
public final class Locks {
  private final ClusterSession session;
  private final PropertyClient properties;

  Locks(ClusterSession session, PropertyClient properties) {
    this.session = session;
    this.properties = properties;
  }

  /**
   * Locks a directory, or changes the minimum age of its lock.
   *
   * @param minAge how long retention keeps every byte, from 1 ms to 100 years
   * @throws ReadOnly if the lock is fixed at a greater age
   * @throws PreconditionFailed if the directory contains a mirror
   * @throws LimitExceeded if the cluster has 1,000 locks
   */
  public void set(String directory, Duration minAge) throws OnceFsException {
    change(directory, Action.SET, minAge);
  }

  /**
   * Makes the minimum age of a lock permanent. <b>This cannot be undone.</b>
   *
   * @throws PreconditionFailed if the lock does not have exactly this minimum age
   */
  public void fix(String directory, Duration minAge) throws OnceFsException {
    change(directory, Action.FIX, minAge);
  }

  /**
   * Removes the lock of a directory, if it has one. The locks above and below it stay.
   *
   * @throws ReadOnly if it has a hold, or if it is fixed and the directory is not empty
   */
  public void lift(String directory) throws OnceFsException {
    change(directory, Action.LIFT, Duration.ZERO);
  }

  /** Locks a directory so that not even retention removes anything, until {@link #release}. */
  public void hold(String directory) throws OnceFsException {
    change(directory, Action.HOLD, Duration.ZERO);
  }

  /** Ends the hold of a directory, if it has one. Its minimum age stays. */
  public void release(String directory) throws OnceFsException {
    change(directory, Action.RELEASE, Duration.ZERO);
  }

  private void change(String directory, Action action, Duration age) throws OnceFsException {
    long millis = TimeUnit.MILLISECONDS.convert(age);
    properties.set(
        directory, (request, at) -> new FileChange.ChangeLock(request, at, action, millis));
  }

  /**
   * Returns the locks that protect a file or directory, the nearest first. All of them apply.
   *
   * @throws NotFound if the path does not exist
   */
  public List<LockInfo> protecting(String path) throws OnceFsException {
    return ask(new MasterRequest.GetLocks(TextChecks.path(path))).entries().stream()
        .map(Locks::infoOf)
        .toList();
  }

  /** Returns the locks of the directories that this user can find and read, sorted by path. */
  public List<LockInfo> list() throws OnceFsException {
    List<LockInfo> all = new ArrayList<>();
    for (MasterReply.Locks page :
        Pages.all(session, MasterRequest.ListLocks::new, MasterReply.Locks.class)) {
      page.entries().forEach(each -> all.add(infoOf(each)));
    }
    all.sort(Comparator.comparing(LockInfo::path));
    return all;
  }

  private MasterReply.Locks ask(MasterRequest request) throws OnceFsException {
    return ExceptionMapper.await(session.ask(request, MasterReply.Locks.class));
  }

  private static LockInfo infoOf(MasterReply.LockEntry entry) {
    TreeLock lock = entry.lock();
    return new LockInfo(
        entry.path(),
        Duration.ofMillis(lock.minAgeMillis()),
        Duration.ofMillis(lock.fixedAgeMillis()),
        lock.hold());
  }
}
