package io.oncefs.master.leader;

import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Stamp;
import java.util.concurrent.TimeUnit;

/**
 * Logs {@link Stamp#ledMillis cluster time} so that it survives a change of leader. A new leader
 * continues from the time in the last log entry, and an idle cluster logs nothing else. Without
 * this, if leaders changed often enough, trash would never expire and maintenance would never end.
 */
final class ClusterTime {
  /** So much is lost with a leader, at most. */
  private static final long UNSAVED_MILLIS = TimeUnit.MINUTES.toMillis(5);

  private final Proposer proposer;
  private final TableViews views;
  private boolean saving;

  ClusterTime(Proposer proposer, TableViews views) {
    this.proposer = proposer;
    this.views = views;
  }

  /** To be called every second or so, while this node leads. */
  void tick() {
    if (!saving && proposer.ledMillis() - saved() >= UNSAVED_MILLIS) {
      saving = true;
      proposer.propose(Command.EmptyTrash.NONE, answer -> saving = false);
    }
  }

  /** What a leader that begins now would go on from. */
  long saved() {
    return views.look(rows -> Counters.read(rows, Counter.LED_MILLIS));
  }
}
