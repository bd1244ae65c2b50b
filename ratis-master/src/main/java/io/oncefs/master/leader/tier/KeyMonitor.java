package io.oncefs.master.leader.tier;

import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.KeyIndex;
import io.oncefs.master.model.row.KeyRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyStatus.State;
import io.oncefs.protocol.tier.KeyVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks each chunkserver in turn whether it can use each version of a key that is needed. While one
 * cannot, no chunk of that version is moved.
 */
final class KeyMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(KeyMonitor.class);
  private static final long ROUND_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Also the most probes that one tick starts, which bounds the load on a key server. */
  private static final int IN_FLIGHT_MAX = 4;

  private final TierContext context;
  private final Map<KeyVersion, Map<StoreId, Finding>> findings = new HashMap<>();
  private List<ChunkRequest.ProbeKey> probes = List.of();
  private List<ServerRow> servers = List.of();

  /** How many pairs of a probe and a server this round has started. */
  private long started;

  private long roundDueNanos;
  private int inFlight;

  /** What a chunkserver has last said about a version: either an error or a warning. */
  private record Finding(String error, KeyStatus.Cause cause, String warning) {
    static final Finding NONE = new Finding("", KeyStatus.Cause.UNKNOWN, "");
  }

  KeyMonitor(TierContext context, long nowNanos) {
    this.context = context;
    this.roundDueNanos = nowNanos;
  }

  void tick() {
    if (started == pairs() && context.nanos() - roundDueNanos >= 0) {
      beginRound();
    }
    for (int free = IN_FLIGHT_MAX - inFlight; free > 0 && started < pairs(); free--) {
      ChunkRequest.ProbeKey probe = probes.get((int) (started % probes.size()));
      ServerRow server = servers.get((int) (started++ / probes.size()));
      inFlight++;
      context.call(
          server,
          probe,
          CALL_NANOS,
          reply -> {
            inFlight--;
            record(probe.key(), server, reply);
          });
    }
  }

  private long pairs() {
    return (long) probes.size() * servers.size();
  }

  private void beginRound() {
    roundDueNanos = context.nanos() + ROUND_NANOS_MIN;
    started = 0;
    probes = context.read(KeyMonitor::neededProbes);
    servers = probes.isEmpty() ? List.of() : context.liveServers();
    findings
        .keySet()
        .retainAll(probes.stream().map(ChunkRequest.ProbeKey::key).collect(Collectors.toSet()));
    Set<StoreId> live = servers.stream().map(ServerRow::store).collect(Collectors.toSet());
    findings.values().forEach(each -> each.keySet().retainAll(live));
  }

  private static List<ChunkRequest.ProbeKey> neededProbes(RowSource rows) {
    List<KeyRow> all = new KeyIndex(rows).all();
    List<ChunkRequest.ProbeKey> needed = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      KeyRow row = all.get(i);
      boolean newest = i + 1 == all.size() || !all.get(i + 1).key().name().equals(row.key().name());
      if (row.state() != State.DESTROYED && (newest || row.images() > 0)) {
        needed.add(
            new ChunkRequest.ProbeKey(row.key(), row.check(), newest || row.check().isEmpty()));
      }
    }
    return needed;
  }

  private void record(KeyVersion key, ServerRow server, ChunkReply reply) {
    Map<StoreId, Finding> byStore = findings.computeIfAbsent(key, each -> new LinkedHashMap<>());
    if (reply instanceof ChunkReply.Done) {
      byStore.remove(server.store());
    } else if (reply instanceof ChunkReply.Texts warnings) {
      String warning = describe(server, String.join("; ", warnings.texts()));
      if (byStore.isEmpty()) {
        LOG.warn("{}", warning);
      }
      byStore.put(server.store(), new Finding("", KeyStatus.Cause.UNKNOWN, warning));
    } else if (reply instanceof ChunkReply.Refused refused && isOfKey(refused)) {
      String error = describe(server, refused.message());
      if (worst(key).error().isEmpty()) {
        LOG.warn("{}", error);
      }
      byStore.put(
          server.store(),
          new Finding(error, KeyStatus.Cause.of(refused.detail()).orElseThrow(), ""));
    }
  }

  private static boolean isOfKey(ChunkReply.Refused refused) {
    return refused.code() == ChunkReply.Refused.Code.UNAVAILABLE
        && KeyStatus.Cause.of(refused.detail()).isPresent();
  }

  private static String describe(ServerRow server, String message) {
    return message + " (on chunkserver " + server.address() + ")";
  }

  /** Returns the first error, or else the first warning. */
  private Finding worst(KeyVersion key) {
    return findings.getOrDefault(key, Map.of()).values().stream()
        .min(Comparator.comparing(each -> each.error().isEmpty()))
        .orElse(Finding.NONE);
  }

  /** Whether images with this encoding can probably be read and written. */
  boolean allows(ImageEncoding encoding) {
    KeyVersion key = encoding.key();
    return key == null
        || (worst(key).error().isEmpty()
            && !context.read(rows -> new KeyIndex(rows).is(key, State.DESTROYED)));
  }

  List<KeyStatus> status() {
    return context.read(rows -> new KeyIndex(rows).all()).stream().map(this::statusOf).toList();
  }

  private KeyStatus statusOf(KeyRow row) {
    Finding found = row.state() == State.DESTROYED ? Finding.NONE : worst(row.key());
    return new KeyStatus(
        row.key(), row.state(), row.images(), found.error(), found.cause(), found.warning());
  }

  /**
   * Has every live chunkserver try a new version, and answers with the first failure, or with null
   * if there is none.
   */
  void probe(KeyVersion key, String check, Consumer<MasterReply.@Nullable Failed> answer) {
    List<ServerRow> live = context.liveServers();
    if (live.isEmpty()) {
      answer.accept(
          new MasterReply.Failed(
              MasterReply.Failed.Code.UNAVAILABLE, "no chunkserver is live to try the key"));
    }
    Set<ServerRow> awaited = new HashSet<>(live);
    for (ServerRow server : live) {
      context.call(
          server,
          new ChunkRequest.ProbeKey(key, check, true),
          CALL_NANOS,
          reply -> {
            if (!awaited.remove(server)) {
              return;
            }
            if (reply instanceof ChunkReply.Refused refused) {
              awaited.clear();
              answer.accept(
                  new MasterReply.Failed(
                      isOfKey(refused)
                          ? MasterReply.Failed.Code.INVALID
                          : MasterReply.Failed.Code.UNAVAILABLE,
                      describe(server, refused.message())));
            } else if (awaited.isEmpty()) {
              answer.accept(null);
            }
          });
    }
  }
}
