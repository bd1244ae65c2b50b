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
 * What an operator may change about the quorum. The answer is 200 when it is done and 202 when it
 * is under way, or waits for another change; then {@code /raft/status} shows when it is done. Who
 * asks for the same change of voters again waits for its outcome.
 */
public final class RaftActions {
  private static final long PATIENCE_SECONDS = 5;

  private RaftActions() {}

  /** By path. */
  public static Map<String, Action> of(MasterView master) {
    LogAdmin log = master.logAdmin();
    return Map.of(
        Route.SNAPSHOT.path(),
        query -> answer(log.triggerSnapshot(), index -> Map.of("done", true, "index", index)),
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
    return answer(change, nothing -> Map.of("done", true));
  }

  private static <T extends @Nullable Object> HttpResponse answer(
      CompletableFuture<T> change, Function<T, Map<String, Object>> document)
      throws InterruptedException {
    try {
      return HttpResponse.json(200, document.apply(change.get(PATIENCE_SECONDS, TimeUnit.SECONDS)));
    } catch (TimeoutException late) {
      return underWay();
    } catch (ExecutionException failed) {
      Throwable why = failed.getCause();
      String message = String.valueOf(why == null ? failed.getMessage() : why.getMessage());
      if (why instanceof VotersChanging) {
        return underWay();
      }
      if (why instanceof VotersRefused) {
        return HttpResponse.failure(400, "INVALID", message);
      }
      return why instanceof NotLeader
          ? HttpResponse.failure(409, "NOT_LEADER", message)
          : HttpResponse.failure(503, "UNAVAILABLE", message);
    }
  }

  private static HttpResponse underWay() {
    return HttpResponse.json(202, Map.of("done", false));
  }
}
