package io.oncefs.protocol;

import io.oncefs.common.Id128;

/** The anonymous writer of an upload. Its id tells the file from a log with a single writer. */
public final class UploadWriter {
  private static final long MARK = 0x7570_6c6f_6164_0000L;

  private UploadWriter() {}

  /** Turns random bits into such an id. */
  public static Id128 idFrom(Id128 random) {
    return new Id128(MARK, random.low());
  }

  /** Whether the id of an anonymous writer, as a UUID, is that of an upload. */
  public static boolean is(String id) {
    return Id128.parse(id).high() == MARK;
  }
}
