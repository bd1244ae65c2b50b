package io.oncefs.wire;

import io.grpc.Metadata;
import io.oncefs.protocol.cluster.FeatureLevel;

/**
 * The header in which the caller of a stream states its version, as the newest feature level that
 * it supports. Each release that changes the protocol has one new level.
 */
public final class VersionHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("oncefs-level", Metadata.ASCII_STRING_MARSHALLER);

  /** The level of version 0.5.0, which is the last one that sends no header. */
  private static final int ABSENT = 11;

  private VersionHeader() {}

  public static void addTo(Metadata headers) {
    headers.put(KEY, String.valueOf(FeatureLevel.LATEST.number()));
  }

  /** Returns the caller's level, or 0 if its header is not a number. */
  public static int levelIn(Metadata headers) {
    String level = headers.get(KEY);
    if (level == null) {
      return ABSENT;
    }
    return level.matches("[0-9]{1,9}") ? Integer.parseInt(level) : 0;
  }
}
