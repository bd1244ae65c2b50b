package io.oncefs.ops.sim.bank;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.LostAndFound;
import io.oncefs.ops.sim.actor.SwitchableWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.Check;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.file.FileOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs tellers, a coordinator, depositors and auditors on a few accounts. In the end every transfer
 * must be in both its accounts once or in neither, as its clients were told.
 */
public final class BankWorkload extends SwitchableWorkload {

  static final int ACCOUNTS = 3;
  static final FileOptions OPTIONS = new FileOptions(3, 2, Limits.CHUNK_BYTES_MIN);

  static final String ROOT = "/bank";

  /** A third file of some transfers, which is truncated, finished and deleted under them. */
  static final String JOURNAL = ROOT + "/journal";

  /**
   * The bank at one site, where files and transactions have their own ids.
   *
   * @param begun the transfer of each transaction, by id
   */
  private record Branch(List<FileId> accounts, Map<Long, Posting> begun, DecisionOracle oracle) {}

  /** Where the last acknowledged transfer of each account ends. */
  final long[] acknowledgedLengths = new long[ACCOUNTS];

  private final Map<SimCluster, Branch> branches = new HashMap<>();
  private final Ledger ledger = new Ledger();

  /** The greatest length of each account that a reader has seen. */
  final long[] seenLengths = new long[ACCOUNTS];

  /** The offset of each posting in each account, once the run is over. */
  private final List<Map<Posting, Long>> offsets = new ArrayList<>();

  /** Truncating an empty journal changes nothing. */
  boolean journalHasBytes;

  private LostAndFound lostAndFound = LostAndFound.EMPTY;
  private long deposits;

  /**
   * @param transfers how many the tellers attempt
   */
  public BankWorkload(SimCluster cluster, Run run, int transfers) {
    super(cluster, run, transfers, ROOT);
    addBranch(cluster);
  }

  private Branch addBranch(SimCluster site) {
    Branch branch = new Branch(new ArrayList<>(), new HashMap<>(), new DecisionOracle(this, site));
    branches.put(site, branch);
    observe(site, (command, outcome) -> logged(branch, command, outcome));
    return branch;
  }

  private Branch branch(SimCluster site) {
    return Objects.requireNonNull(branches.get(site));
  }

  List<FileId> accounts(SimCluster site) {
    return branch(site).accounts();
  }

  @Override
  public void extendTo(SimCluster site) {
    Branch branch = addBranch(site);
    for (int i = 0; i < ACCOUNTS; i++) {
      branch.accounts().add(site.fileAt(path(i)).orElseThrow());
    }
    super.extendTo(site);
  }

  @Override
  public Runnable onBackup() {
    Runnable restoreLedger = ledger.backUp();
    Runnable restoreOracle = branch(cluster).oracle().backUp();
    return () -> {
      restoreOracle.run();
      // Any other restore loses nothing of the bank.
      if (cluster.rollback.hasHappened()) {
        restoreLedger.run();
        Arrays.setAll(acknowledgedLengths, i -> ledger.surviving(i, acknowledgedLengths[i]));
        Arrays.setAll(seenLengths, i -> ledger.surviving(i, seenLengths[i]));
      }
    };
  }

  /** Returns how much of a length the account must keep, given when the call for it began. */
  long surviving(int account, long length, long beganNanos) {
    long kept = cluster.rollback.mayAffect(beganNanos) ? ledger.surviving(account, length) : length;
    checks().completeUnless(kept < length, Excuse.LENGTH_ROLLED_BACK);
    return kept;
  }

  private void logged(Branch branch, Command command, Outcome outcome) {
    if (!isOwn(branch, command, outcome)) {
      return;
    }
    branch.oracle().logged(command, outcome);
    if (outcome.result() instanceof Result.Transaction step) {
      ledger.onStep(transfer(step.status()));
      branch.begun().put(step.status().id(), transfer(step.status()));
    }
    if (outcome.result() instanceof Result.Transaction step
        && !outcome.repeated()
        && step.changed()
        && step.status().state() == State.COMMITTED) {
      onCommit(
          branch,
          transfer(step.status()),
          step.status().parts().stream()
              .map(each -> new RoundMember.Range(each.target(), each.offset(), each.length(), ""))
              .toList());
    } else if (command instanceof Command.CommitRound round) {
      onRound(branch, round, outcome.result() instanceof Result.Cleared);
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
  private static boolean isOwn(Branch branch, Command command, Outcome outcome) {
    if (outcome.result() instanceof Result.Transaction step) {
      return isTransfer(step.status());
    }
    if (command instanceof Command.CommitRound round) {
      return transfer(branch, round.members().get(0)) != null;
    }
    if (!(command instanceof Command.Change logged)) {
      return true;
    }
    if (logged.change() instanceof TransactionChange.CommitTransaction commit) {
      return branch.begun().containsKey(commit.transaction());
    }
    return logged.change() instanceof FileChange change
        ? change.path().startsWith(ROOT)
        : logged.change() instanceof MasterRequest.Delete delete && delete.path().startsWith(ROOT);
  }

  private void onRound(Branch branch, Command.CommitRound round, boolean isCommitted) {
    if (!isCommitted) {
      saw(CoverageProbe.ROUND_REFUSED);
      return;
    }
    if (round.members().size() > 1) {
      saw(CoverageProbe.ROUND_OF_SEVERAL);
    }
    for (RoundMember each : round.members()) {
      if (each.opening() != null) {
        saw(CoverageProbe.TRANSFER_IN_ONE_REQUEST);
      }
      Posting transfer = Objects.requireNonNull(transfer(branch, each));
      onCommit(branch, transfer, each.parts());
    }
  }

  private void onCommit(Branch branch, Posting transfer, List<RoundMember.Range> parts) {
    Map<Integer, Long> starts =
        parts.stream()
            .filter(each -> branch.accounts().contains(each.target()))
            .collect(
                Collectors.toMap(
                    each -> branch.accounts().indexOf(each.target()), RoundMember.Range::offset));
    require(ledger.commit(transfer, starts), transfer, "was committed twice");
  }

  /** Only the bank's transactions have numbers as names. */
  static boolean isTransfer(TransactionStatus status) {
    return status.name().matches("[0-9]+");
  }

  private static Posting transfer(TransactionStatus status) {
    return new Posting(Integer.parseInt(status.name()), status.sequence());
  }

  /** Returns null if the member is not a transfer. */
  private static @Nullable Posting transfer(Branch branch, RoundMember member) {
    BeginTransaction begin = member.begin();
    if (member.opening() == null) {
      return branch.begun().get(member.transaction());
    }
    return begin != null && begin.name().matches("[0-9]+")
        ? new Posting(Integer.parseInt(begin.name()), begin.sequence())
        : null;
  }

  static String path(int account) {
    return ROOT + "/account-" + account;
  }

  @Override
  public void setUp(SimClient client) {
    for (int i = 0; i < ACCOUNTS; i++) {
      String path = path(i);
      accounts(cluster)
          .add(
              change(client, id -> new MasterRequest.CreateFile(id, path, OPTIONS, true, true))
                  .file());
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

  /** Notes what a client was told about a transaction, by a call that began at this time. */
  void onReported(SimCluster site, TransactionStatus status, long beganNanos) {
    branch(site).oracle().onReported(status, site.rollback.cameAfter(beganNanos));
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
    if (ledger.committed().contains(transfer)) {
      checks().complete(Check.REPORTED_COMMIT);
    } else if (site.rollback.cameAfter(beganNanos) && ledger.hasLostCommitOf(transfer)) {
      checks().excuse(Excuse.COMMIT_ROLLED_BACK);
    } else if (ledger.skipped().contains(transfer)) {
      run.anomaly(
          transfer
              + " is reported as a duplicate, but a restore took back its "
              + (ledger.hasLostCommitOf(transfer) ? "commit" : "attempt"));
    } else {
      require(false, status, "was reported, but not logged");
    }
    for (Part each : status.parts()) {
      int account = accounts(site).indexOf(each.target());
      if (account >= 0 && each.isOutline()) {
        checks().excuse(Excuse.POSTING_WITHOUT_OFFSET);
      } else if (account >= 0) {
        acknowledgedLengths[account] =
            Math.max(
                acknowledgedLengths[account],
                surviving(account, each.offset() + each.length(), beganNanos));
        atEnd(() -> requireAt(account, transfer, each.offset(), beganNanos));
      }
    }
  }

  @Override
  public void settle(SimClient client) {
    ledger.skipped().forEach(each -> repeat(client, each));
    for (int i = 0; i < ACCOUNTS; i++) {
      seal(client, path(i));
    }
  }

  /** Runs a sequence again that is in no account. It must not pass for a duplicate. */
  private void repeat(SimClient client, Posting transfer) {
    long began = cluster.scheduler.nowNanos();
    String name = Integer.toString(transfer.teller());
    CompletableFuture<MasterReply.Transaction> reply =
        client
            .session()
            .change(
                id -> new TransactionChange.BeginTransaction(id, name, transfer.sequence(), 1),
                MasterReply.Transaction.class);
    Optional<Failure> refusal =
        run.await(
            reply.handle(
                (value, thrown) -> Optional.ofNullable(thrown).map(OperationFailed::failureOf)),
            "a lost sequence to be run again");
    if (refusal.isEmpty()) {
      onReported(cluster, reply.join().status(), began);
    } else {
      // The masters remember an aborted sequence, and tell its producer to use a new one.
      require(
          refusal.get().kind() == Failure.Kind.PRECONDITION_FAILED,
          transfer,
          "was refused with",
          refusal.get());
    }
  }

  @Override
  public void check(SimClient client) {
    lostAndFound = LostAndFound.read(client, run);
    offsets.clear();
    for (int i = 0; i < ACCOUNTS; i++) {
      int account = i;
      offsets.add(postings(account, read(client, accounts(cluster).get(account))));
      Set<Posting> found = new HashSet<>(offsets(account).keySet());
      found.removeIf(each -> each.teller() == Posting.DEPOSIT);
      Set<Posting> expected = new HashSet<>(ledger.committed());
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

  /** A restore may take back a lost commit, and whatever follows it in its account. */
  void requireAt(int account, Posting posting, long offset, long beganNanos) {
    boolean inPlace = Objects.equals(offsets(account).get(posting), offset);
    boolean takenBack =
        !inPlace
            && cluster.rollback.mayAffect(beganNanos)
            && ledger.isCutOff(account, offset)
            && isKept(account, posting, offset);
    checks().completeUnless(takenBack, Excuse.POSTING_ROLLED_BACK);
    require(
        inPlace || takenBack,
        posting,
        "was acknowledged, but is not in",
        path(account),
        "at",
        offset);
  }

  /** A staged part has offsets of its own, and a prepared transfer may be committed again. */
  private boolean isKept(int account, Posting posting, long offset) {
    return posting.teller() == Posting.DEPOSIT
        ? lostAndFound.containsAt(posting.bytes(), offset)
        : ledger.hasLostCommitOf(posting)
            && (lostAndFound.contains(posting.bytes()) || offsets(account).containsKey(posting));
  }

  /**
   * Checks that a deposit lies behind every transfer of which a part was seen before it began.
   *
   * @param seen the value of {@link #seenLengths} when it began
   */
  void requireBehind(int account, long depositOffset, long[] seen, long beganNanos) {
    long[] kept = new long[ACCOUNTS];
    Arrays.setAll(kept, each -> surviving(each, seen[each], beganNanos));
    offsets(account)
        .forEach((posting, offset) -> {
          for (int other = 0; other < ACCOUNTS && offset > depositOffset; other++) {
            require(
                offsets(other).getOrDefault(posting, Long.MAX_VALUE) >= kept[other],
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

  void onSeen(int account, long length, long beganNanos) {
    seenLengths[account] = Math.max(seenLengths[account], surviving(account, length, beganNanos));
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
