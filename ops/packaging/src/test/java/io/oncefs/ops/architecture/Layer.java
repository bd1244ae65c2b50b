package io.oncefs.ops.architecture;

import static java.util.Comparator.comparingInt;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The layers of OnceFS, lowest first, each with the layers that it may use. A layer is a package
 * together with those of its subpackages that are not layers themselves. A layer may always use
 * itself. A new package outside these layers needs an entry here.
 */
enum Layer {
  COMMON(),
  PROTOCOL("common"),
  RUNTIME("common"),
  RUNTIME_REAL("runtime", "common"),
  RUNTIME_SIM("runtime", "common"),
  WIRE_PROTO(),
  WIRE_CODEC("wire.proto", "protocol", "common"),
  WIRE("wire.*", "runtime.real", "runtime", "protocol", "common"),

  CLIENT_CORE("protocol", "common"),
  CLIENT_FLOW("runtime", "common"),
  CLIENT_SESSION("client.core", "runtime", "protocol", "common"),
  CLIENT(
      "client.session",
      "client.flow",
      "client.core",
      "wire",
      "runtime.real",
      "runtime",
      "protocol",
      "common"),
  CLIENT_METRICS("client"),
  CLIENT_NIO("client", "client.core", "client.flow"),
  CLIENT_HADOOP("client", "common"),
  JUNIT("client"),

  MASTER_MODEL("protocol", "common"),
  MASTER_TABLES("common"),
  MASTER_TABLES_MEMORY("master.tables", "common"),
  MASTER_TABLES_ROCKSDB("master.tables", "common"),
  MASTER_LOG_CODEC("master.tables", "master.model", "wire.codec", "protocol", "common"),
  MASTER_CORE("master.log.codec", "master.tables", "master.model", "protocol", "common"),
  MASTER_POLICY("master.core", "master.tables", "master.model", "protocol", "common"),
  MASTER_LOG("master.tables", "master.model", "protocol", "common"),
  MASTER_RATIS("master.log", "master.tables", "master.model", "runtime", "common"),
  MASTER_ARCHIVE("master.log", "master.core", "master.tables", "runtime", "protocol", "common"),
  MASTER_CONTEXT(
      "master.log",
      "master.log.codec",
      "master.core",
      "master.tables",
      "master.model",
      "runtime",
      "protocol",
      "common"),
  MASTER_SEAL(
      "master.context",
      "master.log",
      "master.core",
      "master.model",
      "runtime",
      "protocol",
      "common"),
  MASTER_LEADER(
      "master.seal",
      "master.context",
      "master.policy",
      "master.log",
      "master.core",
      "master.tables",
      "master.model",
      "runtime",
      "protocol",
      "common"),
  MASTER_SERVICE(
      "master.archive",
      "master.leader",
      "master.seal",
      "master.context",
      "master.policy",
      "master.log",
      "master.core",
      "master.tables",
      "master.model",
      "runtime",
      "protocol",
      "common"),
  MASTER("master.*", "wire", "runtime.real", "runtime", "protocol", "common"),

  CHUNK_STORE("protocol", "common"),
  CHUNK_STORE_CODEC("chunk.store", "wire.codec", "protocol", "common"),
  CHUNK_STORE_MEMORY("chunk.store", "protocol", "common"),
  CHUNK_CORE("chunk.store", "protocol", "common"),
  CHUNK_ENGINE("chunk.core", "chunk.store", "runtime", "protocol", "common"),
  CHUNK_MAINTENANCE("chunk.engine", "chunk.core", "chunk.store", "runtime", "protocol", "common"),
  CHUNK_TIER(
      "chunk.maintenance",
      "chunk.engine",
      "chunk.store",
      "wire.codec",
      "runtime",
      "protocol",
      "common"),
  CHUNK("chunk.*", "wire", "runtime.real", "runtime", "protocol", "common"),

  STORAGE_ROCKSDB("chunk.store", "runtime.real", "runtime", "protocol", "common"),

  OPS_TEXT("common"),
  OPS_BROWSE("*"),
  OPS_BUCKET("*"),
  OPS_ARCHIVE("*"),
  OPS_KEYS("*"),
  OPS_ENCRYPTION("*"),
  OPS_CONFIG("*"),
  OPS_PKI("*"),
  OPS_S3("*"),
  OPS_GATEWAY("*"),
  OPS_DAEMON("*"),
  OPS_HISTORY("*"),
  OPS_CHECK("*"),
  OPS_SIM("*"),
  OPS_EXPLORE("*"),
  OPS_MUTANTS("*"),
  OPS_CLUSTER("*"),
  OPS_TESTCLUSTER("*"),
  OPS_BENCH("*"),
  OPS_CHAOS("*"),
  OPS_HTTP("*"),
  OPS_CLI("*");

  static final String ROOT = "io.oncefs";

  private final Set<String> uses;

  Layer(String... uses) {
    this.uses = Set.of(uses);
  }

  /** Returns the most specific layer that contains the class. */
  static Optional<Layer> of(JavaClass type) {
    return Arrays.stream(values())
        .filter(layer -> layer.contains(type.getPackageName()))
        .max(comparingInt(layer -> layer.path().length()));
  }

  static boolean isOurs(JavaClass type) {
    return isWithin(type.getPackageName(), ROOT);
  }

  /** Returns the name in the form that the constants use, such as {@code master.core}. */
  String path() {
    return name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  boolean contains(String packageName) {
    return isWithin(packageName, ROOT + "." + path());
  }

  boolean mayUse(Layer other) {
    return other == this || uses.stream().anyMatch(pattern -> matches(pattern, other));
  }

  private boolean matches(String pattern, Layer other) {
    if (pattern.equals("*")) {
      return other != OPS_CLI;
    }
    return pattern.endsWith(".*")
        ? isWithin(other.path(), pattern.substring(0, pattern.length() - 2))
        : other.path().equals(pattern);
  }

  private static boolean isWithin(String packageName, String parent) {
    return packageName.equals(parent) || packageName.startsWith(parent + ".");
  }
}
