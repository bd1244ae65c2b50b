package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.CLIENT;

import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Begins a transaction and commits it, in one log entry. The answer is a {@link
 * MasterReply.Transaction}.
 *
 * <p>If the masters cannot do both, they apply only the begin, and the client continues from its
 * answer as in any other transaction. Both outcomes are stored under the begin's request id, so the
 * first one in the log excludes the other, and answers every retry.
 *
 * @param begin a {@link TransactionChange.BeginTransaction}, or a {@link MirrorChange} whose only
 *     step is {@link MirrorStep.Begin}
 * @param follows what the name's last commit must be; null if it may be any earlier sequence
 * @param cluster the only cluster that may commit; null for any. A mirror copies the bytes of a
 *     commit, but not its request id.
 */
@SentBy(CLIENT)
public record BeginAndCommit(
    MasterRequest.Change begin,
    @Nullable Follows follows,
    List<Part> parts,
    @Nullable ClusterId cluster)
    implements MasterRequest.Change {

  public BeginAndCommit {
    parts = List.copyOf(parts);
    Checks.argument(
        begin instanceof TransactionChange.BeginTransaction
            || (begin instanceof MirrorChange mirror
                && mirror.steps().size() == 1
                && mirror.steps().get(0) instanceof MirrorStep.Begin),
        "only the begin of a transaction can carry its commit");
  }

  /**
   * Identifies a commit of a name.
   *
   * @param transaction its id, or 0 if only the sequence is compared
   * @param sequence 0 if the name must have no commit
   */
  public record Follows(long transaction, long sequence) {}

  /**
   * All bytes for one file.
   *
   * @param path where the file must be. Only a mirror may leave it empty.
   * @param file the id that the file must have; null for any
   * @param pushed where the bytes are instead, if they are not sent with the request
   */
  public record Part(
      String path, @Nullable FileId file, Slice bytes, int crc32c, @Nullable PushedPart pushed) {
    public static Part of(String path, @Nullable FileId file, Slice bytes) {
      return new Part(path, file, bytes, bytes.crc32c(), null);
    }

    public Part pushedAs(PushedPart name) {
      return new Part(path, file, Slice.EMPTY, Slice.EMPTY.crc32c(), name);
    }

    public TransactionChange.SmallPart to(FileId target) {
      return new TransactionChange.SmallPart(target, bytes, crc32c, pushed);
    }
  }

  /** Returns what the masters of a cluster may apply: this request, or only its begin. */
  public MasterRequest.Change asServedBy(ClusterId serving) {
    return cluster == null || cluster.equals(serving) ? this : begin;
  }

  /** Whether an answer says that this request, and not an earlier transaction, has committed. */
  public static boolean hasCommitted(MasterReply.Transaction answer) {
    return answer.changed() && answer.status().state() == TransactionStatus.State.COMMITTED;
  }

  @Override
  public RequestId request() {
    return begin.request();
  }
}
