package io.oncefs.client.core;

import java.util.List;

/**
 * Names the attributes that writers leave for readers of records. Listings of attributes omit them,
 * and they are removed when a user's attributes need their room.
 */
public final class ReaderMarks {
  /** In the order in which they are removed. */
  public static final List<String> NAMES = List.of(RecordEnds.ATTRIBUTE, RestoreMark.ATTRIBUTE);

  private ReaderMarks() {}
}
