package io.oncefs.ops.http.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reads the descriptions of the metric families, for the HELP lines and the metrics reference. */
public final class MetricDescriptions {
  /** Keyed and sorted by the name in the TYPE line, which for a counter ends in {@code _total}. */
  public static final Map<String, Family> FAMILIES = read();

  /** A family's Prometheus type and its description. */
  public record Family(String type, String help) {}

  private MetricDescriptions() {}

  private static Map<String, Family> read() {
    Map<String, Family> families = new TreeMap<>();
    try (InputStream in = MetricDescriptions.class.getResourceAsStream("families.txt")) {
      byte[] text =
          Objects.requireNonNull(in, "families.txt is missing from this build").readAllBytes();
      for (String line : new String(text, UTF_8).lines().toList()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] fields = line.split(" +", 3);
          families.put(fields[0], new Family(fields[1], fields[2]));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Collections.unmodifiableMap(families);
  }
}
