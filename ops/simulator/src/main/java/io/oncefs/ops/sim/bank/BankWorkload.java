package io.oncefs.ops.sim.bank;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.file.FileOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs tellers, a coordinator, depositors and auditors on a few accounts. In the end every transfer
 * must be in both its accounts once or in neither, as its clients were told.
 */
public final class BankWorkload extends ActorWorkload {

  static final int ACCOUNTS = 3;
  static final FileOptions OPTIONS = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);

  static final String ROOT = "/bank";

  /** A third file of some transfers, which is truncated, finished and deleted under them. */
  static final String JOURNAL = ROOT + "/journal";

  final List<FileId> accounts = new ArrayList<>();

  /** Where the last acknowledged transfer of each account ends. */
  final long[] acknowledgedLengths = new long[ACCOUNTS];

  private final DecisionOracle oracle = new DecisionOracle(this);
  private final Set<Posting> committed = new HashSet<>();

  /** The transfer of each transaction, by id. */
  private final Map<Long, Posting> begun = new HashMap<>();

  /** The greatest length of each account that a reader has seen. */
  final long[] seenLengths = new long[ACCOUNTS];

  /** The offset of each posting in each account, once the run is over. */
  private final List<Map<Posting, Long>> offsets = new ArrayList<>();

  private long deposits;

  /**
   * @param transfers how many the tellers attempt
   */
  public BankWorkload(SimCluster cluster, Run run, int transfers) {
    super(cluster, run, transfers);
    observe(this::logged);
  }

  private void logged(Command command, Outcome outcome) {
    if (!isOwn(command, outcome)) {
      return;
    }
    oracle.logged(command, outcome);
    if (outcome.result() instanceof Result.Transaction step) {
      begun.put(step.status().id(), transfer(step.status()));
    }
    if (outcome.result() instanceof Result.Transaction step
        && !outcome.repeated()
        && step.changed()
        && step.status().state() == State.COMMITTED) {
      require(committed.add(transfer(step.status())), step.status(), "was committed twice");
    } else if (command instanceof Command.CommitRound round) {
      onRound(round, outcome.result() instanceof Result.Cleared);
    } else if (command instanceof Command.Seal seal
        && outcome.result() instanceof Result.Decided decided
        && decided.first()
        && seal.uncommitted().beforeUndecided() != null) {
      saw(
          seal.at().equals(decided.chunk().sealedAt())
              ? CoverageProbe.ROUND_KEPT_BY_SEAL
              : CoverageProbe.ROUND_CUT_BY_SEAL);
    }
  }

  /** Whether an entry may concern the bank. */
  private boolean isOwn(Command command, Outcome outcome) {
    if (outcome.result() instanceof Result.Transaction step) {
      return isTransfer(step.status());
    }
    if (command instanceof Command.CommitRound round) {
      return begun.containsKey(round.members().get(0).transaction());
    }
    if (!(command instanceof Command.Change logged)) {
      return true;
    }
    if (logged.change() instanceof TransactionChange.CommitTransaction commit) {
      return begun.containsKey(commit.transaction());
    }
    return logged.change() instanceof FileChange change
        ? change.path().startsWith(ROOT)
        : logged.change() instanceof MasterRequest.Delete delete && delete.path().startsWith(ROOT);
  }

  private void onRound(Command.CommitRound round, boolean isCommitted) {
    if (!isCommitted) {
      saw(CoverageProbe.ROUND_REFUSED);
      return;
    }
    if (round.members().size() > 1) {
      saw(CoverageProbe.ROUND_OF_SEVERAL);
    }
    for (RoundMember each : round.members()) {
      Posting transfer = Objects.requireNonNull(begun.get(each.transaction()));
      require(committed.add(transfer), transfer, "was committed twice");
    }
  }

  /** Only the bank's transactions have numbers as names. */
  static boolean isTransfer(TransactionStatus status) {
    return status.name().matches("[0-9]+");
  }

  private static Posting transfer(TransactionStatus status) {
    return new Posting(Integer.parseInt(status.name()), status.sequence());
  }

  private static String path(int account) {
    return ROOT + "/account-" + account;
  }

  @Override
  public void setUp(SimClient client) {
    for (int i = 0; i < ACCOUNTS; i++) {
      String path = path(i);
      accounts.add(
          change(client, id -> new MasterRequest.CreateFile(id, path, OPTIONS, true, true)).file());
    }
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of(
        new Teller(this, client, index / 2),
        new Teller(this, client, 2 + index),
        new Auditor(this, client),
        index == 0 ? new Depositor(this, client) : new Coordinator(this, client));
  }

  /** Notes what a client was told about a transaction. */
  void onReported(TransactionStatus status) {
    oracle.onReported(status);
    if (status.state() == State.FENCED || status.state() == State.EXPIRED) {
      saw(
          status.state() == State.FENCED
              ? CoverageProbe.TRANSFER_FENCED
              : CoverageProbe.TRANSFER_EXPIRED);
    }
    if (status.state() != State.COMMITTED) {
      return;
    }
    Posting transfer = transfer(status);
    require(committed.contains(transfer), status, "was reported, but not logged");
    for (Part each : status.parts()) {
      int account = accounts.indexOf(each.target());
      if (account >= 0) {
        acknowledgedLengths[account] =
            Math.max(acknowledgedLengths[account], each.offset() + each.length());
        atEnd(() -> requireAt(account, transfer, each.offset()));
      }
    }
  }

  @Override
  public void settle(SimClient client) {
    for (int i = 0; i < ACCOUNTS; i++) {
      seal(client, path(i));
    }
  }

  @Override
  public void check(SimClient client) {
    offsets.clear();
    for (int i = 0; i < ACCOUNTS; i++) {
      int account = i;
      offsets.add(postings(account, read(client, accounts.get(account))));
      Set<Posting> found = new HashSet<>(offsets(account).keySet());
      found.removeIf(each -> each.teller() == Posting.DEPOSIT);
      Set<Posting> expected = new HashSet<>(committed);
      expected.removeIf(each -> !each.accounts().contains(account));
      require(found.equals(expected), path(account), "has", found, "instead of", expected);
    }
    runFinalChecks();
  }

  private Map<Posting, Long> postings(int account, byte[] bytes) {
    Map<Posting, Long> found = new LinkedHashMap<>();
    for (int at = 0; at < bytes.length; ) {
      Posting posting = Posting.at(bytes, at);
      if (posting == null) {
        require(false, path(account), "has a broken record at", at);
        break;
      }
      require(found.put(posting, (long) at) == null, path(account), "has", posting, "twice");
      at += posting.bytes().length;
    }
    return found;
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, ROOT);
  }

  Map<Posting, Long> offsets(int account) {
    return offsets.get(account);
  }

  void requireAt(int account, Posting posting, long offset) {
    require(
        Objects.equals(offsets(account).get(posting), offset),
        posting,
        "was acknowledged, but is not in",
        path(account),
        "at",
        offset);
  }

  /**
   * Checks that a deposit lies behind every transfer of which a part was seen before it began.
   *
   * @param seen the value of {@link #seenLengths} when it began
   */
  void requireBehind(int account, long depositOffset, long[] seen) {
    offsets(account)
        .forEach(
            (posting, offset) -> {
              for (int other = 0; other < ACCOUNTS && offset > depositOffset; other++) {
                require(
                    offsets(other).getOrDefault(posting, Long.MAX_VALUE) >= seen[other],
                    "a deposit at",
                    depositOffset,
                    "of",
                    path(account),
                    "has overtaken",
                    posting,
                    "after it was seen in",
                    path(other));
              }
            });
  }

  void onSeen(int account, long length) {
    seenLengths[account] = Math.max(seenLengths[account], length);
  }

  Posting freshDeposit() {
    return new Posting(Posting.DEPOSIT, ++deposits);
  }

  void saw(CoverageProbe probe) {
    cluster.coverage().counts().hit(probe);
  }

  void require(boolean holds, Object... what) {
    if (!holds) {
      run.anomaly(Stream.of(what).map(String::valueOf).collect(Collectors.joining(" ")));
    }
  }
}
