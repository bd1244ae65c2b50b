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

  /** Peers and variants that acknowledge before all replicas have synced, or any. */
  private static final Pattern NOT_ON_EVERY_DISK =
      Pattern.compile("hflush|default|aq2|isr2|^ratis");

  /** One system's figure. */
  public record Rival(String name, double value, boolean durable) {}

  private final Map<String, List<Rival>> byKey = new HashMap<>();

  private Baselines() {}

  /** Reads a file of either kind; lines of other work are passed over. */
  public static Baselines read(Path file) throws IOException {
    Baselines rivals = new Baselines();
    ObjectMapper json = new ObjectMapper();
    for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
      if (line.startsWith("{")) {
        JsonNode figures = json.readTree(line);
        rivals.add(
            figures.path("key").asText(),
            new Rival(file.getFileName() + "", figures.path("value").asDouble(Double.NaN), true));
      } else {
        rivals.addPeer(line);
      }
    }
    return rivals;
  }

  /**
   * The best at this work.
   *
   * @param durableOnly whether it must have been on the disk of every replica when it was
   *     acknowledged
   */
  public Optional<Rival> best(Figures of, boolean durableOnly) {
    Comparator<Rival> ascending = Comparator.comparingDouble(Rival::value);
    return byKey.getOrDefault(of.key(), List.of()).stream()
        .filter(each -> each.durable() || !durableOnly)
        .max(of.isLessBetter() ? ascending.reversed() : ascending);
  }

  private void add(String key, Rival rival) {
    if (!key.isEmpty() && !Double.isNaN(rival.value())) {
      byKey.computeIfAbsent(key, k -> new ArrayList<>()).add(rival);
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
    String work = fields.getOrDefault("case", "");
    if (work.contains("strace") || variant.contains("throttle") || fields.containsKey("error")) {
      return;
    }
    String name = fields.getOrDefault("peer", "?") + " " + variant;
    boolean durable = !NOT_ON_EVERY_DISK.matcher(name).find();
    switch (fields.getOrDefault("wl", "")) {
      case "W1" -> add(appendKey(work, fields), new Rival(name, number(fields, "recs_s"), durable));
      case "W2" -> add("write", new Rival(name, number(fields, "MB_s"), durable));
      case "W3" -> addRead(work, name, fields);
      case "W4" -> add(metadataKey(work), new Rival(name, number(fields, "ops_s"), true));
      case "W5" ->
          failoverKeys(work)
              .forEach(key -> add(key, new Rival(name, number(fields, "gap_ms"), durable)));
      default -> {}
    }
  }

  private void addRead(String work, String name, Map<String, String> fields) {
    if (work.startsWith("sequential")) {
      String key = work.endsWith("warm") ? "read warm" : "read cold";
      add(key, new Rival(name, number(fields, "MB_s"), true));
    } else {
      long bytes = Long.parseLong(found(KIBIBYTES, work)) << 10;
      String key = "random-read " + bytes + " x" + found(THREADS, work);
      add(key, new Rival(name, number(fields, "ops_s"), true));
    }
  }

  private static String metadataKey(String work) {
    String threads = " x" + found(THREADS, work);
    String verb = work.toLowerCase(Locale.ROOT);
    if (verb.startsWith("create")) {
      return "create" + threads;
    }
    return verb.startsWith("stat") ? "stat" + threads : "list 1000" + threads;
  }

  /** Empty for work that is no workload here. */
  private static String appendKey(String work, Map<String, String> fields) {
    String key = "append " + fields.get("size") + " x" + fields.get("outstanding");
    if (work.contains(" one ")) {
      return key;
    }
    return FILES.matcher(work).find() ? key + " files " + found(FILES, work) : "";
  }

  /** Who leads a partition does a primary's work; a server among equals is held against both. */
  private static List<String> failoverKeys(String work) {
    if (work.contains("leader")) {
      return List.of(work.contains("partition") ? "failover primary" : "failover leader");
    }
    return List.of("failover replica", "failover primary");
  }

  private static String found(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    return matcher.find() ? matcher.group(1) : "0";
  }

  private static double number(Map<String, String> fields, String key) {
    String text = fields.get(key);
    return text == null ? Double.NaN : Double.parseDouble(text);
  }
}
