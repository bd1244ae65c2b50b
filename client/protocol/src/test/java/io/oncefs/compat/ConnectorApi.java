package io.oncefs.compat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the public classes and the services of the connector in the working directory. */
public final class ConnectorApi {
  private static final Path SOURCES = Path.of("src/main/java");
  private static final Path SERVICES = Path.of("src/main/resources/META-INF/services");

  private ConnectorApi() {}

  /** Returns a list to which the caller adds the connector's options. */
  public static List<String> lines() throws IOException, ClassNotFoundException {
    List<String> lines = new ArrayList<>(JavaApi.of(packages()));
    // The client's types have a listing of their own.
    lines.removeAll(Listing.named("java-api").lines());
    try (Stream<Path> services = Files.list(SERVICES)) {
      for (Path service : services.toList()) {
        Files.readAllLines(service).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .forEach(provider -> lines.add(provider + " provides " + service.getFileName()));
      }
    }
    return lines;
  }

  /** Returns the connector's sources, which the caller closes. */
  public static Sources sources() throws IOException {
    return new Sources(List.of(SOURCES));
  }

  /** Returns the client's configuration keys, which the connectors pass on. */
  public static List<String> clientKeys() {
    return ConfigFactory.defaultReference().withOnlyPath("oncefs").entrySet().stream()
        .filter(entry -> entry.getValue().origin().resource() != null)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static String[] packages() throws IOException {
    try (Stream<Path> below = Files.walk(SOURCES)) {
      return below
          .filter(Files::isRegularFile)
          .map(each -> SOURCES.relativize(each.getParent()).toString().replace('/', '.'))
          .distinct()
          .toArray(String[]::new);
    }
  }
}
