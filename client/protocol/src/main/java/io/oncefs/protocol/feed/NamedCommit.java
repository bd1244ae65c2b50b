package io.oncefs.protocol.feed;

import java.util.List;
import java.util.stream.Stream;

/**
 * The name and sequence of a committed transaction.
 *
 * @param aborted lower sequences of the name that were aborted, and so are never duplicates. They
 *     ascend, and are the last {@link #ABORTED_MAX} if there are more.
 * @param owner the user who has claimed the name; empty if none has, or if that is not known
 */
public record NamedCommit(String name, long sequence, List<Long> aborted, String owner) {

  public static final int ABORTED_MAX = 100;

  public NamedCommit {
    aborted = List.copyOf(aborted);
  }

  /** Returns one commit that stands for this one and a later one of the same name. */
  public NamedCommit then(NamedCommit later) {
    List<Long> both =
        Stream.concat(aborted.stream(), later.aborted.stream()).distinct().sorted().toList();
    return new NamedCommit(
        name,
        later.sequence,
        both.subList(Math.max(0, both.size() - ABORTED_MAX), both.size()),
        later.owner);
  }

  /** Returns its approximate encoded size. Stored totals of feeds depend on this formula. */
  public long bytes() {
    return name.length() + (long) Long.BYTES * aborted.size();
  }
}
