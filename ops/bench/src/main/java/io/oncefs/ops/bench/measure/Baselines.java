package io.oncefs.ops.bench.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads results to compare with: the tab-separated {@code key=value} lines of the peers' harness,
 * or the JSON lines of an earlier {@code oncefs bench}.
 */
public final class Baselines {
  private static final Pattern THREADS = Pattern.compile("(\\d+) threads");
  private static final Pattern KIBIBYTES = Pattern.compile("(\\d+) KiB");
  private static final Pattern FILES = Pattern.compile("(\\d+) files");

  /** Matches the systems and variants that acknowledge before all replicas have synced. */
  private static final Pattern NOT_ON_EVERY_DISK =
      Pattern.compile("hflush|default|aq2|isr2|^ratis");

  /** One system's result. */
  public record Baseline(String name, double value, boolean durable) {}

  private final Map<String, List<Baseline>> byKey = new HashMap<>();

  private Baselines() {}

  /** Reads a file in either format. Ignores unknown workloads. */
  public static Baselines read(Path file) throws IOException {
    Baselines baselines = new Baselines();
    ObjectMapper json = new ObjectMapper();
    for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
      if (line.startsWith("{")) {
        JsonNode figures = json.readTree(line);
        baselines.add(
            figures.path("key").asText(),
            new Baseline(
                file.getFileName() + "", figures.path("value").asDouble(Double.NaN), true));
      } else {
        baselines.addPeer(line);
      }
    }
    return baselines;
  }

  /**
   * Returns the best baseline for the same workload.
   *
   * @param durableOnly whether to consider only systems that sync every replica before they
   *     acknowledge
   */
  public Optional<Baseline> best(Figures figures, boolean durableOnly) {
    Comparator<Baseline> ascending = Comparator.comparingDouble(Baseline::value);
    return byKey.getOrDefault(figures.key(), List.of()).stream()
        .filter(each -> each.durable() || !durableOnly)
        .max(figures.isLowerBetter() ? ascending.reversed() : ascending);
  }

  private void add(String key, Baseline baseline) {
    if (!key.isEmpty() && !Double.isNaN(baseline.value())) {
      byKey.computeIfAbsent(key, k -> new ArrayList<>()).add(baseline);
    }
  }

  private void addPeer(String line) {
    Map<String, String> fields = new HashMap<>();
    for (String each : line.split("\t", -1)) {
      int equals = each.indexOf('=');
      if (equals > 0) {
        fields.put(each.substring(0, equals), each.substring(equals + 1));
      }
    }
    String variant = fields.getOrDefault("variant", "");
    String workload = fields.getOrDefault("case", "");
    if (workload.contains("strace")
        || variant.contains("throttle")
        || fields.containsKey("error")) {
      return;
    }
    String name = fields.getOrDefault("peer", "?") + " " + variant;
    boolean durable = !NOT_ON_EVERY_DISK.matcher(name).find();
    switch (fields.getOrDefault("wl", "")) {
      case "W1" ->
          add(appendKey(workload, fields), new Baseline(name, number(fields, "recs_s"), durable));
      case "W2" -> add("write", new Baseline(name, number(fields, "MB_s"), durable));
      case "W3" -> addRead(workload, name, fields);
      case "W4" -> add(metadataKey(workload), new Baseline(name, number(fields, "ops_s"), true));
      case "W5" ->
          failoverKeys(workload)
              .forEach(key -> add(key, new Baseline(name, number(fields, "gap_ms"), durable)));
      default -> {}
    }
  }

  private void addRead(String workload, String name, Map<String, String> fields) {
    if (workload.startsWith("sequential")) {
      String key = workload.endsWith("warm") ? "read warm" : "read cold";
      add(key, new Baseline(name, number(fields, "MB_s"), true));
    } else {
      long bytes = Long.parseLong(firstGroup(KIBIBYTES, workload)) << 10;
      String key = "random-read " + bytes + " x" + firstGroup(THREADS, workload);
      add(key, new Baseline(name, number(fields, "ops_s"), true));
    }
  }

  private static String metadataKey(String workload) {
    String threads = " x" + firstGroup(THREADS, workload);
    String verb = workload.toLowerCase(Locale.ROOT);
    if (verb.startsWith("create")) {
      return "create" + threads;
    }
    return verb.startsWith("stat") ? "stat" + threads : "list 1000" + threads;
  }

  /** Returns the empty string if OnceFS has no such workload. */
  private static String appendKey(String workload, Map<String, String> fields) {
    String key = "append " + fields.get("size") + " x" + fields.get("outstanding");
    if (workload.contains(" one ")) {
      return key;
    }
    return FILES.matcher(workload).find() ? key + " files " + firstGroup(FILES, workload) : "";
  }

  /**
   * A partition leader corresponds to a primary. A server without a role is compared with both a
   * primary and a replica.
   */
  private static List<String> failoverKeys(String workload) {
    if (workload.contains("leader")) {
      return List.of(workload.contains("partition") ? "failover primary" : "failover leader");
    }
    return List.of("failover replica", "failover primary");
  }

  private static String firstGroup(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    return matcher.find() ? matcher.group(1) : "0";
  }

  private static double number(Map<String, String> fields, String key) {
    String text = fields.get(key);
    return text == null ? Double.NaN : Double.parseDouble(text);
  }
}
