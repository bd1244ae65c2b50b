package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failure.Kind;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SourceCluster;
import java.util.concurrent.CompletableFuture;

/** The checks and refusals that the commands of a {@link SiteSwitch} share. */
final class SwitchChecks {
  private SwitchChecks() {}

  /** Returns whether the promotion of a mirror has begun or is complete. */
  static boolean isPromoted(MirrorStatus mirror) {
    return mirror.phase().compareTo(Phase.PROMOTING) >= 0;
  }

  /** Reads the target's status, which must still be that of the same mirror. */
  static CompletableFuture<MirrorStatus> sameMirror(Link link, long id) {
    return link.targetStatus()
        .thenCompose(
            status ->
                status.isPresent() && status.get().details().id() == id
                    ? completedFuture(status.get())
                    : Link.retry(
                        "target: another command has switched "
                            + link.settings.target()
                            + " meanwhile"));
  }

  static Failure otherSource(MirrorStatus mirror) {
    SourceCluster cluster = mirror.details().cluster();
    return Failure.of(
        Kind.INVALID_ARGUMENT,
        mirror.path()
            + " is a copy of "
            + mirror.source()
            + " on "
            + (cluster == null
                ? "another cluster, or on one whose feed has changed"
                : cluster.masters())
            + ", not of the directory that was named");
  }

  static <T> CompletableFuture<T> promotedMeanwhile(MirrorStatus target) {
    return Link.refuse(
        Kind.PRECONDITION_FAILED,
        "target: "
            + target.path()
            + " was promoted without a switchover; run `oncefs mirror reverse` on the old source");
  }
}
