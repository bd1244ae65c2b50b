package io.oncefs.client;

import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.SourceCluster;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the transaction names whose commits a mirror within one cluster may lack. The copy shares
 * its names with the source, so a producer would not repeat those commits after a promotion.
 */
final class UncopiedNames {
  private final ClusterSession session;
  private final MirrorStatus mirror;
  private final Set<String> names = new TreeSet<>();

  private UncopiedNames(ClusterSession session, MirrorStatus mirror) {
    this.session = session;
    this.mirror = mirror;
  }

  /** Returns the sorted names. There are none if the source is in another cluster. */
  static List<String> of(ClusterSession session, MirrorStatus mirror) throws OnceFsException {
    return new UncopiedNames(session, mirror).find();
  }

  private List<String> find() throws OnceFsException {
    if (isLocal() && (!mirror.isComplete() || !addFromFeed())) {
      try {
        addAllIn(mirror.source());
      } catch (NotFound movedOrDeleted) {
        addAllIn("/");
      }
    }
    return List.copyOf(names);
  }

  private boolean isLocal() throws OnceFsException {
    SourceCluster source = mirror.details().cluster();
    return source != null
        && !mirror.details().stage().isSource()
        && source
            .id()
            .equals(ask(new MasterRequest.Identify(), MasterReply.Identity.class).cluster());
  }

  /** Adds the names in the events that are not applied. Returns false if there may be others. */
  private boolean addFromFeed() throws OnceFsException {
    FeedPosition from = mirror.progress().position();
    MasterReply.FeedPage page;
    do {
      try {
        page =
            ask(
                new MasterRequest.ReadFeed(mirror.source(), from, null, Limits.PAGE_MAX, 0, true),
                MasterReply.FeedPage.class);
      } catch (CursorExpired | NotFound | NotADirectory lost) {
        return false;
      }
      for (FeedEvent each : page.events()) {
        FeedEvent.Detail detail = each.detail();
        NamedCommit commit = detail == null ? null : detail.commit();
        if (each.kind() == FeedEvent.Kind.MOVE_IN) {
          // Its earlier commits have no events in this feed.
          return false;
        } else if (commit != null) {
          names.add(commit.name());
        }
      }
      from = page.next();
    } while (page.more());
    return true;
  }

  private void addAllIn(String directory) throws OnceFsException {
    String after = "";
    do {
      MasterReply.Commits page =
          ask(new MasterRequest.ListCommits(directory, after), MasterReply.Commits.class);
      page.commits().forEach(each -> names.add(each.name()));
      after = page.next();
    } while (!after.isEmpty());
  }

  private <R extends MasterReply> R ask(MasterRequest request, Class<R> expected)
      throws OnceFsException {
    return ExceptionMapper.await(session.ask(request, expected));
  }
}
