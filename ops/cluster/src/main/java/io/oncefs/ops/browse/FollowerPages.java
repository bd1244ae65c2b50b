package io.oncefs.ops.browse;

import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows what follows the cluster's changes: its feeds, and the mirrors into it. */
final class FollowerPages {
  private FollowerPages() {}

  record FeedRow(
      String path, long events, long bytes, long maxBytes, long maxAgeMs, boolean mirrored) {}

  /**
   * @param lagMs null until the first copy is complete
   */
  record MirrorRow(
      String path,
      String source,
      MirrorStatus.Activity state,
      @Nullable Long lagMs,
      String problem) {}

  static Map<String, Page> of(MasterView master) {
    return Map.of(
        Route.FEEDS.path(),
        UsagePages.paged(master, (session, after) -> feeds(session)),
        Route.MIRRORS.path(),
        UsagePages.paged(master, (session, after) -> mirrors(session)));
  }

  private static Map<String, Object> feeds(CallerSession session) throws PageFailure {
    return Map.of(
        "feeds",
        session.ask(new MasterRequest.ListFeeds(), MasterReply.Feeds.class).entries().stream()
            .map(
                each ->
                    new FeedRow(
                        each.path(),
                        each.events(),
                        each.bytes(),
                        each.retention().maxBytes(),
                        each.retention().maxAgeMillis(),
                        each.mirrored()))
            .toList());
  }

  private static Map<String, Object> mirrors(CallerSession session) throws PageFailure {
    long now = new RealHost(new HaltOnFault()).clock().wallMillis();
    return Map.of(
        "mirrors",
        session.ask(new MasterRequest.ListMirrors(""), MasterReply.Mirrors.class).mirrors().stream()
            .map(
                each ->
                    new MirrorRow(
                        each.path(),
                        each.source(),
                        each.activity(),
                        each.phase() == MirrorStatus.Phase.FOLLOWING && each.currentMillis() > 0
                            ? Long.valueOf(Math.max(0, now - each.currentMillis()))
                            : null,
                        each.problem()))
            .toList());
  }
}
