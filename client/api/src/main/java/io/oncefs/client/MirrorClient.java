package io.oncefs.client;

import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Printable;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.runtime.Host;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Starts, lists and promotes the mirrors into a cluster. */
final class MirrorClient {
  private static final long SOURCE_SILENCE_MILLIS = 5_000;

  /** A heartbeat that is delayed makes its mirror look more current than it is. */
  private static final long HEARTBEAT_DELAY_MILLIS = 500;

  private static final long POLL_NANOS = 200_000_000;

  private final Host host;
  private final ClusterSession session;

  MirrorClient(Host host, ClusterSession session) {
    this.host = host;
    this.session = session;
  }

  Mirror start(ClusterSession source, String sourcePath, String path, MirrorOptions options)
      throws OnceFsException {
    return new Mirror(settings(sourcePath, path, options), host, source, session);
  }

  static MirrorSettings settings(String sourcePath, String path, MirrorOptions options)
      throws OnceFsException {
    long bytesPerSecond = options.bytesPerSecond();
    if (bytesPerSecond < 0) {
      throw new InvalidArgument("the bandwidth must not be negative: " + bytesPerSecond);
    }
    return new MirrorSettings(
        TextChecks.path(sourcePath), TextChecks.path(path), bytesPerSecond, options.failback());
  }

  MirrorPair pair(
      OnceFs target, OnceFs source, ClusterSession sourceSession, String sourcePath, String path)
      throws OnceFsException {
    return new MirrorPair(
        settings(sourcePath, path, MirrorOptions.DEFAULT),
        host,
        source,
        sourceSession,
        target,
        session);
  }

  List<MirrorInfo> list() throws OnceFsException {
    List<MirrorInfo> all = new ArrayList<>();
    for (MirrorStatus each : statuses("")) {
      all.add(info(each.isComplete() ? each : status(each.path()).orElse(each)));
    }
    return all.stream().sorted(Comparator.comparing(MirrorInfo::path)).toList();
  }

  Optional<MirrorStatus> status(String path) throws OnceFsException {
    return statuses(path).stream().findFirst();
  }

  private List<MirrorStatus> statuses(String path) throws OnceFsException {
    return ExceptionMapper.await(
            session.ask(new MasterRequest.ListMirrors(path), MasterReply.Mirrors.class))
        .mirrors();
  }

  MirrorInfo info(MirrorStatus stored) {
    MirrorStatus status =
        stored.silentMillis() == MirrorStatus.UNKNOWN
            ? stored.silentFor(host.clock().wallMillis() - stored.heartbeatMillis())
            : stored;
    SourceCluster cluster = status.details().cluster();
    return new MirrorInfo(
        status.path(),
        status.source(),
        MirrorInfo.State.valueOf(status.activity().name()),
        Instant.ofEpochMilli(status.heartbeatMillis()),
        Instant.ofEpochMilli(status.currentMillis()),
        status.skippedBytes(),
        status.skippedEntries(),
        status.problem(),
        status.isComplete(),
        cluster == null ? "" : cluster.masters(),
        status.details().diverged(),
        status.details().incomplete(),
        status.details().warning());
  }

  void promote(String path, boolean force, boolean writersStopped) throws OnceFsException {
    String checked = TextChecks.path(path);
    boolean running =
        statuses(checked).stream()
            .anyMatch(each ->
                each.phase() != MirrorStatus.Phase.PROMOTED && !each.details().stage().isSource());
    if (running && !force) {
      if (!writersStopped) {
        refuseLiveSource(checked);
      }
      refuseUncopiedNames(checked);
    }
    ExceptionMapper.await(
        session.change(
            id -> new MirrorChange(id, checked, 0, List.of(new MirrorStep.Promote(force))),
            MasterReply.Status.class));
  }

  /** Watches a mirror until it has heard from its source again, or has not for a few seconds. */
  private void refuseLiveSource(String path) throws OnceFsException {
    MirrorStatus first = status(path).orElse(null);
    for (MirrorStatus mirror = first;
        first != null && mirror != null;
        mirror = status(path).orElse(null)) {
      if (info(mirror).state() != MirrorInfo.State.FOLLOWING
          || timeOf(mirror) - mirror.currentMillis() >= SOURCE_SILENCE_MILLIS) {
        return;
      } else if (mirror.currentMillis() > timeOf(first) + HEARTBEAT_DELAY_MILLIS) {
        throw new PreconditionFailed(
            Printable.of(
                "the source of "
                    + path
                    + " is running, so both sites would accept appends; use `oncefs mirror"
                    + " switchover`, or stop its writers and add --writers-stopped"),
            -1);
      }
      ExceptionMapper.await(session.pause(POLL_NANOS).thenApply(paused -> true));
    }
  }

  /** Returns when a status was read, on the clock of its other times. */
  private long timeOf(MirrorStatus status) {
    return status.silentMillis() == MirrorStatus.UNKNOWN
        ? host.clock().wallMillis()
        : status.heartbeatMillis() + status.silentMillis();
  }

  List<String> uncopiedNames(String path) throws OnceFsException {
    Optional<MirrorStatus> mirror = status(TextChecks.path(path));
    return mirror.isEmpty() ? List.of() : UncopiedNames.of(session, mirror.get());
  }

  private void refuseUncopiedNames(String path) throws OnceFsException {
    List<String> names = uncopiedNames(path);
    if (!names.isEmpty()) {
      throw new PreconditionFailed(
          Printable.of(
              path
                  + " may lack commits of the transaction name "
                  + names.get(0)
                  + (names.size() > 1 ? " and of " + (names.size() - 1) + " more" : "")
                  + ". Its source is in the same cluster, so they would still count as committed."
                  + " Let the mirror catch up, or switch over; --force promotes it anyway"),
          -1);
    }
  }
}
