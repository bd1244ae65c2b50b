package io.oncefs.protocol.mirror;

import java.util.regex.Pattern;

/**
 * Says where the S3 gateway keeps the rules of buckets. Each is an empty file that is named by its
 * bucket's id, which differs between sites. So a mirror copies them by a step of their own, and
 * never as files.
 */
public final class BucketRuleFiles {
  /** Matches the name of such a file. Its groups are the bucket's id and the kind of rules. */
  public static final Pattern NAME = Pattern.compile("([1-9]\\d{0,17})\\.([a-z]+)");

  private BucketRuleFiles() {}

  /** Returns their directory. On a secure cluster, only gateways can reach it. */
  public static String directory(boolean secure) {
    return secure ? "/.s3/keys/rules" : "/.s3/rules";
  }

  /** Returns whether a path is one of the two directories, or lies in one. */
  public static boolean contains(String path) {
    return (path + "/").startsWith(directory(true) + "/")
        || (path + "/").startsWith(directory(false) + "/");
  }
}
