package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.storage.RaftFaults;
import io.oncefs.master.ratis.storage.VoteFile;
import io.oncefs.runtime.EventLoop;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that term and vote are on the disk before anybody relies on them, and ends a node that
 * cannot store them. Ratis leaves such a node a candidate that never stands again, also once the
 * disk is well: two of three like that, and nobody leads any more.
 */
public final class DurableVote {
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RaftServer.Division division;
  private final VoteFile file;
  private final EventLoop loop;
  private final RaftFaults faults;

  /** The term that was not stored when it was last looked; storing one takes a moment. */
  private long unstored;

  /** The last that a power cut does not undo. */
  private volatile @Nullable RaftStorageMetadata kept;

  public DurableVote(
      RaftServer.Division division, VoteFile file, EventLoop loop, RaftFaults faults) {
    this.file = file;
    this.division = division;
    this.loop = loop;
    this.faults = faults;
  }

  /**
   * Returns when term and vote, as they were when it was called, outlast a power cut.
   *
   * @throws IOException also if Ratis stands in a term that it has not stored
   */
  void keep() throws IOException {
    long term = division.getInfo().getCurrentTerm();
    if (stored().getTerm() < term) {
      storeAgain();
    }
    RaftStorageMetadata stored = stored();
    if (stored.getTerm() < term) {
      throw notStored(term, stored.getTerm());
    }
    if (!stored.equals(kept)) {
      file.forceName();
      kept = stored;
    }
  }

  /**
   * Ratis tries once, and fails also on a sound disk if the node's own election is writing that
   * file just then. Whom it may have voted for is not known here, so the vote counts as spent.
   */
  private void storeAgain() throws IOException {
    synchronized (division) {
      long term = division.getInfo().getCurrentTerm();
      if (division.getInfo().isFollower() && stored().getTerm() < term) {
        division.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(term, division.getId()));
      }
    }
  }

  /**
   * The same for a node that begins to lead.
   *
   * @throws IOException also if it has not voted for itself
   */
  void keepOwn() throws IOException {
    keep();
    if (!division.getId().equals(stored().getVotedFor())) {
      throw new IOException("this master was not a candidate in this term: " + stored());
    }
  }

  private RaftStorageMetadata stored() throws IOException {
    return division.getRaftStorage().getMetadataFile().getMetadata();
  }

  private static IOException notStored(long term, long stored) {
    return new IOException(
        "this master is in term " + term + ", but the last term it stored is " + stored);
  }

  /** Looks every ten seconds from now on: a disk may be slow to store one. */
  public void watch() {
    loop.after(LOOK_NANOS, this::look);
  }

  private void look() {
    try {
      long stored = stored().getTerm();
      long term = division.getInfo().getCurrentTerm();
      if (stored < term && term == unstored) {
        throw notStored(term, stored);
      }
      unstored = stored < term ? term : 0;
      watch();
    } catch (IOException notWritten) {
      faults.fatal("the vote cannot be written", notWritten);
    }
  }
}
