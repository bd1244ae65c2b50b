package io.oncefs.ops.cluster;

import io.oncefs.ops.cluster.Await.NotYet;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.view.NodeView;
import java.io.IOException;
import java.util.stream.Collectors;

/**
 * Conditions for {@link Await} that check whether a server is ready. They throw {@link NotYet} with
 * the failed checks.
 */
public final class Readiness {
  private static final int OK = 200;

  private Readiness() {}

  /** Checks a server in this process. */
  static boolean of(NodeView node) throws NotYet {
    String failedChecks =
        node.readiness().stream()
            .filter(each -> !each.holds())
            .map(each -> each.name() + ": " + each.detail())
            .collect(Collectors.joining("; "));
    return failedChecks.isEmpty() || notYet(failedChecks);
  }

  /** Checks the server with this admin HTTP address. */
  public static boolean of(AdminClient admin, String http)
      throws IOException, InterruptedException, NotYet {
    AdminClient.Reply page = admin.get(http, "/readyz");
    return page.status() == OK || notYet(page.body().strip().replace("\n", "; "));
  }

  private static boolean notYet(String failedChecks) throws NotYet {
    throw new NotYet(failedChecks);
  }
}
