package io.oncefs.master.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.TransactionChange.AddTransactionParts;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which sequences of a name count as duplicates, and for which files. */
class CommitHistoryTest {
  @RegisterExtension final Fixture state = new Fixture();
  private final List<FileId> files = new ArrayList<>();

  @BeforeEach
  void setUp() {
    IntStream.rangeClosed(1, 3).forEach(store -> state.register(store, 1));
    IntStream.range(0, 3).forEach(i -> files.add(state.create("/f" + i)));
  }

  private void raiseTo(FeatureLevel level) {
    state.apply(new Command.RaiseFeatureLevel(level));
  }

  private Result begin(long sequence) {
    return state.change(id -> new BeginTransaction(id, "job", sequence, 3_600_000));
  }

  private static TransactionStatus status(Result result) {
    return assertInstanceOf(Result.Transaction.class, result).status();
  }

  private void commit(long sequence, List<FileId> targets) {
    long txn = status(begin(sequence)).id();
    List<NewPart> parts = targets.stream().map(each -> new NewPart(each, 1 << 20)).toList();
    if (!parts.isEmpty()) {
      for (TransactionStatus.Part each :
          status(state.change(id -> new AddTransactionParts(id, txn, parts))).parts()) {
        state.seal(
            state.tail(each.staged(), null).description().chunk(), Fixture.position(2, 1), 1, 2, 3);
      }
    }
    List<Long> lengths = Collections.nCopies(parts.size(), 1L);
    assertEquals(
        State.COMMITTED,
        status(state.change(id -> new CommitTransaction(id, txn, lengths))).state());
  }

  /** Returns the files for which a sequence is a duplicate, or null if it is refused. */
  private List<FileId> duplicateIn(long sequence) {
    Result answer = begin(sequence);
    if (answer instanceof Result.Refused refused) {
      assertEquals(Code.PRECONDITION_FAILED, refused.code());
      return null;
    }
    assertEquals(State.COMMITTED, status(answer).state());
    return status(answer).parts().stream()
        .filter(TransactionStatus.Part::hasBytes)
        .map(TransactionStatus.Part::target)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void exactlyTheCommittedSequencesAreDuplicatesForTheirFiles(int seed) {
    raiseTo(FeatureLevel.LATEST);
    Random random = new Random(seed);
    Map<Long, List<FileId>> model = new HashMap<>();
    List<FileId> targets = files;
    long last = 0;
    for (int step = 0; step < 80; step++) {
      last += random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 1;
      targets =
          random.nextInt(3) == 0
              ? files.stream().filter(each -> random.nextBoolean()).toList()
              : targets;
      commit(last, targets);
      model.put(last, targets);
    }
    for (long sequence = 1; sequence <= last; sequence++) {
      assertEquals(model.get(sequence), duplicateIn(sequence), "sequence " + sequence);
    }
  }

  @Test
  void theOldestRunsAreForgottenAndThenRefused() {
    raiseTo(FeatureLevel.LATEST);
    int runs = Limits.TRANSACTION_RUNS_MAX + 3;
    for (long run = 1; run <= runs; run++) {
      commit(2 * run, List.of());
    }
    assertNull(duplicateIn(4));
    assertEquals(List.of(), duplicateIn(6));
    assertEquals(List.of(), duplicateIn(2L * runs - 2));
    assertNull(duplicateIn(2L * runs - 1));
  }

  @Test
  void onlyTheLastCommitFromBeforeLevel12IsKnown() {
    raiseTo(FeatureLevel.V11);
    commit(1, files);
    commit(2, files);
    assertEquals(List.of(), duplicateIn(1));

    raiseTo(FeatureLevel.V12);
    assertNull(duplicateIn(1));
    assertEquals(files, duplicateIn(2));
    commit(3, files.subList(0, 1));
    assertNull(duplicateIn(1));
    assertEquals(files, duplicateIn(2));
  }
}
