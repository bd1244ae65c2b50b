package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply.Fenced;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the usable replies to the fences of a chunk. From them it derives where the chunk may be
 * sealed, and which replicas are then valid.
 */
final class FenceReplies {
  private final ChunkId chunk;
  private final List<Fenced> answers;

  private FenceReplies(ChunkId chunk, List<Fenced> answers) {
    this.chunk = chunk;
    this.answers = answers;
  }

  /**
   * Those that do not lack what a replica knows to be committed: that one voted for it.
   *
   * @param alarms hears of the others
   */
  static FenceReplies among(List<Fenced> all, ChunkId chunk, Consumer<String> alarms) {
    List<Fenced> answers = new ArrayList<>(all);
    long committed = 0;
    for (Fenced each : all) {
      committed = each.sealed() ? committed : Math.max(committed, each.committed());
    }
    for (Fenced each : all) {
      if (each.prepared().lsn() < committed) {
        answers.remove(each);
        alarms.accept(
            each.store()
                + " lost data of "
                + chunk
                + ": it is prepared up to "
                + each.prepared()
                + ", but everything below LSN "
                + committed
                + " was committed with its vote");
      }
    }
    return new FenceReplies(chunk, answers);
  }

  boolean isEmpty() {
    return answers.isEmpty();
  }

  /** Whether they are more than half of so many replicas. */
  boolean isMajorityOf(int replicas) {
    return answers.size() > replicas / 2;
  }

  /** Whether one of them says where the chunk was sealed. */
  boolean isSealed() {
    return answers.stream().anyMatch(Fenced::sealed);
  }

  /** Those of replicas that have something; all of them if none has. */
  FenceReplies ofHolders() {
    List<Fenced> holders = answers.stream().filter(each -> each.prepared().lsn() > 0).toList();
    return holders.isEmpty() ? this : new FenceReplies(chunk, holders);
  }

  /**
   * The largest position that two of them hold, or the only one does; null if they contradict.
   *
   * @param alarms hears of a contradiction
   */
  @Nullable Position end(Consumer<String> alarms) {
    for (Fenced one : answers) {
      for (Fenced other : answers) {
        if (contradict(one, other)) {
          alarms.accept(contradiction(one, other));
          return null;
        }
      }
    }
    for (Fenced each : answers) {
      if (each.sealed()) {
        // A decision was logged: wherever that log is, this is what it said.
        return each.prepared();
      }
    }
    List<Position> held =
        answers.stream()
            .map(Fenced::prepared)
            .sorted((one, other) -> Long.compare(other.lsn(), one.lsn()))
            .toList();
    return held.get(Math.min(1, held.size() - 1));
  }

  private static boolean contradict(Fenced one, Fenced other) {
    boolean sameLsn = one.prepared().lsn() == other.prepared().lsn();
    return !one.prepared().equals(other.prepared())
        && (sameLsn || (one.sealed() && other.sealed()));
  }

  private String contradiction(Fenced one, Fenced other) {
    return "replicas of "
        + chunk
        + " contradict each other: "
        + one.store()
        + " is at "
        + one.prepared()
        + ", "
        + other.store()
        + " at "
        + other.prepared()
        + "; the chunk stays open until one of them is gone";
  }

  /** Whose replicas are valid if the chunk is sealed there. */
  List<StoreId> valid(Position at) {
    return answers.stream()
        .filter(each -> at.lsn() > 0 && each.prepared().lsn() >= at.lsn())
        .map(Fenced::store)
        .toList();
  }
}
