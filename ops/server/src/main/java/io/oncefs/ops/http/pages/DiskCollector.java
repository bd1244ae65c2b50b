package io.oncefs.ops.http.pages;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.view.DiskRow;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks chunkservers for their disks, because the masters know only store ids and addresses. */
final class DiskCollector {
  private static final Logger LOG = LoggerFactory.getLogger(DiskCollector.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final AdminClient client;
  private final Clock clock = new RealHost(new HaltOnFault()).clock();
  private Set<String> asked = Set.of();
  private List<DiskRow> answers = List.of();
  private long answeredNanos;

  DiskCollector(AdminClient client) {
    this.client = client;
  }

  /**
   * Returns the disks of the chunkservers that have these stores, leaving out those that do not
   * answer within two seconds. Concurrent callers share one round of requests.
   */
  synchronized List<DiskRow> of(List<ServerInfo> stores) {
    Set<String> addresses =
        stores.stream()
            .map(ServerInfo::httpAddress)
            .filter(each -> !each.isEmpty())
            .collect(Collectors.toCollection(TreeSet::new));
    if (!addresses.equals(asked) || clock.nanos() - answeredNanos > CACHE_NANOS) {
      answers = ask(addresses);
      asked = addresses;
      answeredNanos = clock.nanos();
    }
    return answers;
  }

  private List<DiskRow> ask(Set<String> addresses) {
    List<DiskRow> disks = new ArrayList<>();
    for (AdminClient.Reply each : client.getAll(addresses, Route.DISKS.path(), TIMEOUT).values()) {
      try {
        disks.addAll(List.of(JSON.readValue(each.body(), DiskRow[].class)));
      } catch (IOException | IllegalArgumentException malformed) {
        LOG.debug("a chunkserver did not list its disks", malformed);
      }
    }
    return List.copyOf(disks);
  }
}
