package io.oncefs.ops.http;

import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.storage.rocksdb.disk.StoreProperties;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Describes this build. Maven writes its version and commit into a resource beside this class. */
public final class BuildVersion {
  /** The newest format of the masters' data that this build reads and writes. */
  public static final int MASTER_FORMAT = FeatureLevel.LATEST.number();

  /** The format of the default chunk store. */
  public static final int CHUNK_STORE_FORMAT = StoreProperties.FORMAT;

  private static final Properties BUILD = read();

  private BuildVersion() {}

  /** Returns the version, such as {@code 0.2.0}. */
  public static String current() {
    return BUILD.getProperty("version");
  }

  /** Returns the abbreviated commit, or "unknown" if the sources were not in a Git checkout. */
  public static String commit() {
    String commit = BUILD.getProperty("commit", "");
    return commit.matches("\\p{XDigit}+") ? commit : "unknown";
  }

  private static Properties read() {
    Properties properties = new Properties();
    try (InputStream in = BuildVersion.class.getResourceAsStream("version.properties")) {
      if (in == null) {
        throw new IllegalStateException("version.properties is missing from this build");
      }
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties;
  }
}
