package io.oncefs.hadoop;

import java.io.IOException;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.Path;

/**
 * The Hadoop file system for {@code oncefs://} URIs. It behaves like HDFS; the manual's Hadoop page
 * lists the settings and the differences. From Hadoop 3.3.6 on, it is {@code LeaseRecoverable}.
 */
public final class OnceFsFileSystem extends BasicOnceFsFileSystem implements LeaseRecovery {
  /** Creates a file system that must be initialized before use. */
  public OnceFsFileSystem() {}

  @Override
  public boolean hasPathCapability(Path path, String capability) throws IOException {
    return super.hasPathCapability(path, capability)
        || CommonPathCapabilities.LEASE_RECOVERABLE.equalsIgnoreCase(capability);
  }
}
