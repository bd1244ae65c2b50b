package io.oncefs.client.session.master;

import io.oncefs.protocol.LeaderClaim;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Claimed;
import io.oncefs.protocol.MasterReply.Identity;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Look;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a linearizable read in one round trip instead of two. While the leader reads, the client
 * asks other masters for their terms, as the leader otherwise would. The result counts only if they
 * confirm its {@link LeaderClaim}; otherwise the read is repeated in the usual way. All other
 * requests pass through.
 */
final class TermProbeReads implements MasterCalls {
  /** What a silent witness costs a read. */
  static final long PATIENCE_NANOS = 20_000_000L;

  /** A witness is late if it takes twice as long as the leader, and so much more. */
  private static final long LATE_NANOS = 1_000_000L;

  private static final MasterRequest WHO = new MasterRequest.Identify();

  private final MasterCalls calls;
  private final TermProbeSelector choice;
  private final Clock clock;
  private final Consumer<String> leads;

  /**
   * @param leads hears, on any thread, of a witness that leads in place of the master that was
   *     asked
   */
  TermProbeReads(MasterCalls calls, TermProbeSelector choice, Clock clock, Consumer<String> leads) {
    this.calls = calls;
    this.choice = choice;
    this.clock = clock;
    this.leads = leads;
  }

  @Override
  public void call(
      String address,
      MasterRequest request,
      long timeoutNanos,
      CallListener<MasterReply> listener) {
    if (!(request instanceof Look look)) {
      calls.call(address, request, timeoutNanos, listener);
      return;
    }
    List<String> witnesses = choice.began(address);
    CallListener<MasterReply> reader = new Counted(listener);
    if (witnesses.isEmpty()) {
      calls.call(address, look, timeoutNanos, reader);
      return;
    }
    Hearing hearing = new Hearing(address, look, timeoutNanos, reader, witnesses.size());
    calls.call(address, new MasterRequest.Witnessed(look), timeoutNanos, hearing);
    for (String each : witnesses) {
      calls.call(each, WHO, Math.min(timeoutNanos, PATIENCE_NANOS), new Witness(hearing, each));
    }
  }

  /** Tells the choice that a read is over, before its caller can begin the next. */
  private final class Counted implements CallListener<MasterReply> {
    private final CallListener<MasterReply> listener;

    Counted(CallListener<MasterReply> listener) {
      this.listener = listener;
    }

    @Override
    public void onReply(MasterReply reply) {
      choice.ended();
      listener.onReply(reply);
    }

    @Override
    public void onFailure(CallFailure failure, String detail) {
      choice.ended();
      listener.onFailure(failure, detail);
    }
  }

  /** A witness that says it leads. */
  private record Leading(String address, Identity identity) {}

  /** One read; hears the master that is to read. Whoever is heard last concludes it. */
  private final class Hearing implements CallListener<MasterReply> {
    private final String address;
    private final Look look;
    private final long beganNanos = clock.nanos();
    private final long timeoutNanos;
    private final CallListener<MasterReply> reader;

    /** Who counts it down to nought sees all that follows. */
    private final AtomicInteger awaited;

    private @Nullable Claimed claimed;
    private long claimNanos;

    /** Witnesses note these under this lock. */
    private final List<Identity> said = new ArrayList<>(1);

    private @Nullable Leading leading;

    Hearing(
        String address,
        Look look,
        long timeoutNanos,
        CallListener<MasterReply> reader,
        int witnesses) {
      this.address = address;
      this.look = look;
      this.timeoutNanos = timeoutNanos;
      this.reader = reader;
      this.awaited = new AtomicInteger(1 + witnesses);
    }

    private long tookNanos() {
      return clock.nanos() - beganNanos;
    }

    @Override
    public void onReply(MasterReply reply) {
      if (reply instanceof Claimed unproven) {
        claimed = unproven;
        claimNanos = tookNanos();
      } else {
        // What the read would have got without witnesses.
        reader.onReply(reply);
      }
      heardOne();
    }

    @Override
    public void onFailure(CallFailure failure, String detail) {
      reader.onFailure(failure, detail);
      heardOne();
    }

    synchronized void note(String witness, Identity identity) {
      said.add(identity);
      leading = identity.leader() ? new Leading(witness, identity) : leading;
    }

    void heardOne() {
      if (awaited.decrementAndGet() > 0) {
        return;
      }
      if (claimed == null) {
        choice.wereUseless();
        if (leading != null) {
          seeWhetherFollowed(leading);
        }
      } else if (claimed.claim().isBorneOutBy(said)) {
        accept(claimed.reply());
      } else {
        choice.failed();
        askAgain(claimed.claim());
      }
    }

    private void accept(MasterReply reply) {
      if (tookNanos() <= 2 * claimNanos + LATE_NANOS) {
        choice.helped();
      } else {
        choice.wereUseless();
      }
      reader.onReply(reply);
    }

    /** In the usual way; of its successor, if a witness is that. */
    private void askAgain(LeaderClaim unproven) {
      String next = address;
      if (leading != null
          && leading.identity().cluster().equals(unproven.cluster())
          && leading.identity().term() > unproven.term()) {
        next = leading.address();
        leads.accept(next);
      }
      calls.call(next, look, Math.max(1, timeoutNanos - tookNanos()), reader);
    }

    /** A deposed leader, or that of another cluster, says the same of itself. */
    private void seeWhetherFollowed(Leading witness) {
      calls.call(
          address,
          WHO,
          PATIENCE_NANOS,
          CallListener.of(
              reply -> {
                if (reply instanceof Identity asked
                    && asked.cluster().equals(witness.identity().cluster())
                    && asked.term() == witness.identity().term()) {
                  leads.accept(witness.address());
                }
              },
              (failure, detail) -> {
                // Reads go on there, and find it out if it lasts.
              }));
    }
  }

  private record Witness(Hearing hearing, String address) implements CallListener<MasterReply> {
    @Override
    public void onReply(MasterReply reply) {
      if (reply instanceof Identity identity) {
        hearing.note(address, identity);
      }
      hearing.heardOne();
    }

    @Override
    public void onFailure(CallFailure failure, String detail) {
      hearing.heardOne();
    }
  }
}
