package io.oncefs.hadoop;

import org.apache.hadoop.fs.LeaseRecoverable;

/**
 * The Hadoop file system for {@code oncefs://} URIs. It behaves like HDFS; the manual's Hadoop page
 * lists the settings and the differences.
 */
public final class OnceFsFileSystem extends BasicOnceFsFileSystem implements LeaseRecoverable {
  /** Creates a file system that must be initialized before use. */
  public OnceFsFileSystem() {}
}
