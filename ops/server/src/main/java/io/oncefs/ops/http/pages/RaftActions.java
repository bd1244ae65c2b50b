package io.oncefs.ops.http.pages;

import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.log.Voter;
import io.oncefs.master.log.VotersChanging;
import io.oncefs.master.log.VotersRefused;
import io.oncefs.ops.http.Action;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.view.MasterView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The actions that change the quorum. The status is 200 when a change is complete, and 202 while it
 * is in progress or waits for another one; {@code /raft/status} then shows its completion.
 * Repeating a change of voters waits for its outcome.
 */
public final class RaftActions {
  private static final long WAIT_SECONDS = 5;

  private RaftActions() {}

  /** Returns the actions by path. */
  public static Map<String, Action> of(MasterView master) {
    LogAdmin log = master.logAdmin();
    return Map.of(
        Route.SNAPSHOT.path(),
        query -> respond(log.triggerSnapshot(), index -> Map.of("done", true, "index", index)),
        Route.TRANSFER.path(),
        query -> done(log.transferLeadership(new NodeId(required(query, "to")))),
        Route.STEP_DOWN.path(),
        query -> done(log.stepDown()),
        Route.VOTERS.path(),
        query -> done(log.changeVoters(leaving(query), joining(query))));
  }

  private static String required(Map<String, String> query, String name) {
    String value = query.get(name);
    if (value == null || value.isEmpty()) {
      throw new IllegalArgumentException("the parameter '" + name + "' is missing");
    }
    return value;
  }

  private static Set<NodeId> leaving(Map<String, String> query) {
    String id = query.get("remove");
    return id == null ? Set.of() : Set.of(new NodeId(id));
  }

  private static List<Voter> joining(Map<String, String> query) {
    String id = query.get("add");
    return id == null ? List.of() : List.of(new Voter(new NodeId(id), required(query, "address")));
  }

  private static HttpResponse done(CompletableFuture<Void> change) throws InterruptedException {
    return respond(change, nothing -> Map.of("done", true));
  }

  private static <T extends @Nullable Object> HttpResponse respond(
      CompletableFuture<T> change, Function<T, Map<String, Object>> document)
      throws InterruptedException {
    try {
      return HttpResponse.json(200, document.apply(change.get(WAIT_SECONDS, TimeUnit.SECONDS)));
    } catch (TimeoutException timeout) {
      return inProgress();
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      String message = String.valueOf(cause == null ? failed.getMessage() : cause.getMessage());
      if (cause instanceof VotersChanging) {
        return inProgress();
      }
      if (cause instanceof VotersRefused) {
        return HttpResponse.failure(400, "INVALID", message);
      }
      return cause instanceof NotLeader
          ? HttpResponse.failure(409, "NOT_LEADER", message)
          : HttpResponse.failure(503, "UNAVAILABLE", message);
    }
  }

  private static HttpResponse inProgress() {
    return HttpResponse.json(202, Map.of("done", false));
  }
}
