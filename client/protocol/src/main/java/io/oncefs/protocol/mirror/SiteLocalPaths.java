package io.oncefs.protocol.mirror;

/** Names the paths that belong to their site. No mirror copies them as files. */
public final class SiteLocalPaths {
  /** The name of the top-level directory for the data that mirrors set aside. */
  public static final String DIVERGED = ".oncefs-diverged";

  private SiteLocalPaths() {}

  /** Returns whether a path lies in that directory, or holds the rules of buckets. */
  public static boolean contains(String path) {
    return (path + "/").startsWith("/" + DIVERGED + "/") || BucketRuleFiles.contains(path);
  }
}
