package io.oncefs.ops.gateway.stream.http;

import io.oncefs.common.RefusedBatches;
import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.stream.StreamError;
import io.oncefs.runtime.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the refused batches of log agents by their user and path, for the leader's health. An
 * entry ends when it has had no refusal for five minutes. Thread-safe.
 */
final class IngestRefusals {
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** Further paths of a user share one entry, so that no user can hide another's refusals. */
  private static final int PATHS_PER_USER = 100;

  private record Entry(RefusedBatches batches, long lastNanos) {}

  private final Clock clock;
  private final Map<String, Map<String, Entry>> byUser = new HashMap<>();

  IngestRefusals(Clock clock) {
    this.clock = clock;
  }

  /** Counts a completed request, if it was refused. */
  void add(Exchange exchange) {
    String reason = exchange.refusal;
    if (reason != null) {
      Caller caller = exchange.caller;
      add(caller == null ? RefusedBatches.UNKNOWN_USER : caller.user(), pathOf(exchange), reason);
    }
  }

  private static String pathOf(Exchange exchange) {
    String url = IngestRequest.urlOf(exchange.http).substring(IngestRequest.PREFIX.length());
    while (url.endsWith(IngestRequest.OTLP_LOGS)) {
      url = url.substring(0, url.length() - IngestRequest.OTLP_LOGS.length());
    }
    try {
      return exchange.request.fileOf(url);
    } catch (StreamError malformed) {
      return url;
    }
  }

  synchronized void add(String user, String path, String reason) {
    RefusedBatches one = RefusedBatches.one(user, path, reason);
    Map<String, Entry> paths = byUser.computeIfAbsent(user, absent -> new HashMap<>());
    String key =
        paths.size() < PATHS_PER_USER || paths.containsKey(one.path())
            ? one.path()
            : RefusedBatches.OTHER_PATHS;
    Entry earlier = paths.get(key);
    long count = earlier == null ? 1 : earlier.batches().count() + 1;
    paths.put(
        key, new Entry(new RefusedBatches(one.user(), key, one.reason(), count), clock.nanos()));
  }

  synchronized List<RefusedBatches> report() {
    long now = clock.nanos();
    byUser
        .values()
        .forEach(paths -> paths.values().removeIf(each -> now - each.lastNanos() > KEPT_NANOS));
    byUser.values().removeIf(Map::isEmpty);
    return RefusedBatches.summarize(
        byUser.values().stream().flatMap(paths -> paths.values().stream()).map(Entry::batches));
  }
}
