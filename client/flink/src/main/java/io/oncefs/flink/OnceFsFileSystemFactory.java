package io.oncefs.flink;

import io.oncefs.client.OnceFs;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;

/**
 * Creates the file systems for {@code oncefs://host:port/path} and {@code oncefs:///path}. The
 * {@code oncefs.*} keys of Flink's configuration are the client's settings.
 */
public final class OnceFsFileSystemFactory implements FileSystemFactory {
  static final String SCHEME = "oncefs";

  private static final ConfigOption<List<String>> MASTERS =
      ConfigOptions.key("oncefs.masters").stringType().asList().noDefaultValue();

  private Configuration configuration = new Configuration();

  /** Called by Flink's plugin loader. */
  public OnceFsFileSystemFactory() {}

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public void configure(Configuration configuration) {
    this.configuration = new Configuration(configuration);
  }

  /** Flink caches the file system, so its client lives as long as the process. */
  @Override
  public FileSystem create(URI uri) throws IOException {
    try {
      OnceFs client = OnceFs.builder(masters(uri), configuration.toMap()).connect();
      return new OnceFsFileSystem(client, uri.getAuthority());
    } catch (IllegalArgumentException invalid) {
      throw new IOException("cannot use " + uri + ": " + invalid.getMessage(), invalid);
    }
  }

  /** A URI that names one of the configured masters gets all of them, so that it can fail over. */
  String masters(URI uri) {
    String configured = String.join(",", configuration.getOptional(MASTERS).orElse(List.of()));
    String authority = uri.getAuthority();
    if (authority == null && configured.isBlank()) {
      throw new IllegalArgumentException(
          "write the path as oncefs://HOST:PORT/PATH, or set oncefs.masters in the configuration"
              + " of the Flink cluster");
    }
    return authority == null || List.of(configured.split("[,\\s]+")).contains(authority)
        ? configured
        : authority;
  }
}
