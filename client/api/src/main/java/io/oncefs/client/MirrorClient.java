package io.oncefs.client;

import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.runtime.Host;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Starts, lists and promotes the mirrors into a cluster. */
final class MirrorClient {
  private final Host host;
  private final ClusterSession session;

  MirrorClient(Host host, ClusterSession session) {
    this.host = host;
    this.session = session;
  }

  Mirror start(ClusterSession source, String sourcePath, String path, MirrorOptions options)
      throws OnceFsException {
    long bytesPerSecond = options.bytesPerSecond();
    if (bytesPerSecond < 0) {
      throw new InvalidArgument("the bandwidth must not be negative: " + bytesPerSecond);
    }
    return new Mirror(
        new MirrorSettings(
            TextChecks.path(sourcePath), TextChecks.path(path), bytesPerSecond, options.failback()),
        host,
        source,
        session);
  }

  List<MirrorInfo> list() throws OnceFsException {
    return ExceptionMapper.await(
            session.ask(new MasterRequest.ListMirrors(""), MasterReply.Mirrors.class))
        .mirrors()
        .stream()
        .map(
            each ->
                each.silentMillis() == MirrorStatus.UNKNOWN
                    ? each.silentFor(host.clock().wallMillis() - each.heartbeatMillis())
                    : each)
        .map(
            each ->
                new MirrorInfo(
                    each.path(),
                    each.source(),
                    MirrorInfo.State.valueOf(each.activity().name()),
                    Instant.ofEpochMilli(each.heartbeatMillis()),
                    Instant.ofEpochMilli(each.currentMillis()),
                    each.skippedBytes(),
                    each.skippedEntries(),
                    each.problem(),
                    each.isComplete()))
        .sorted(Comparator.comparing(MirrorInfo::path))
        .toList();
  }

  void promote(String path, boolean force) throws OnceFsException {
    String checked = TextChecks.path(path);
    boolean running =
        ExceptionMapper.await(
                session.ask(new MasterRequest.ListMirrors(checked), MasterReply.Mirrors.class))
            .mirrors()
            .stream()
            .anyMatch(each -> each.phase() != MirrorStatus.Phase.PROMOTED);
    ExceptionMapper.await(
        session.change(
            id -> new MirrorChange(id, checked, 0, List.of(new MirrorStep.Promote(force))),
            MasterReply.Status.class));
    if (running) {
      exemptFromRetentionAbove(checked);
    }
  }

  /** From feature level 9 on, the promotion has done this in its own log entry. */
  private void exemptFromRetentionAbove(String path) throws OnceFsException {
    FileProperties properties =
        ExceptionMapper.await(
                session.ask(new MasterRequest.GetProperties(path), MasterReply.Properties.class))
            .properties();
    FileProperties.Retention applied = properties.retention();
    if (applied != null
        && !applied.equals(FileProperties.Retention.FOREVER)
        && !properties.retentionPath().equals(path)) {
      ExceptionMapper.await(
          session.change(
              id -> new FileChange.SetRetention(id, path, FileProperties.Retention.FOREVER),
              MasterReply.Status.class));
    }
  }
}
