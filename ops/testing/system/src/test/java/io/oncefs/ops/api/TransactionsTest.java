package io.oncefs.ops.api;

import static io.oncefs.ops.testbed.Contents.random;
import static io.oncefs.ops.testbed.Contents.read;
import static io.oncefs.ops.testbed.Contents.text;
import static io.oncefs.ops.testbed.Contents.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.CommitResult;
import io.oncefs.client.FileFinished;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OutOfSequence;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.Transaction;
import io.oncefs.client.TransactionAborted;
import io.oncefs.client.TransactionCommitted;
import io.oncefs.client.TransactionInfo.State;
import io.oncefs.client.Transactions;
import io.oncefs.ops.testbed.Contents;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions through the public API. */
@Timeout(60)
@Tag("long")
class TransactionsTest {

  @RegisterExtension static final TestCluster CLUSTER = new TestCluster(3);

  private final OnceFs fs = CLUSTER.fs();

  private long prepare(String name, String path) throws IOException {
    try (Transaction txn = fs.transaction(name, 1)) {
      txn.append(path, utf8("part"));
      return txn.prepare();
    }
  }

  @Test
  void partsAreInvisibleUntilTheCommitAndFollowOrdinaryAppends() throws Exception {
    fs.append("/basic/a", utf8("1"));
    try (Transaction txn = fs.transaction();
        InputStream tail = fs.tail("/basic/a", 1)) {
      txn.append("/basic/a", utf8("x"));
      txn.append("/basic/b", utf8("y"));
      txn.append("/basic/a", utf8("z"));
      txn.append("/basic/empty", new byte[0]);
      txn.prepare();
      assertEquals(1, fs.append("/basic/a", utf8("2")).offset());
      assertEquals(List.of(2L, 0L), List.of(fs.length("/basic/a"), fs.length("/basic/b")));
      fs.rename("/basic/b", "/basic/c");
      CommitResult result = txn.commit();
      assertFalse(result.duplicate());
      assertEquals(List.of(2L, 0L), List.of(result.offset("/basic/a"), result.offset("/basic/b")));
      assertEquals(4, fs.append("/basic/a", utf8("3")).offset());
      assertArrayEquals(utf8("2xz3"), tail.readNBytes(4));
      assertThrows(IllegalStateException.class, () -> txn.append("/basic/a", utf8("late")));
      assertThrows(TransactionCommitted.class, txn::abort);
    }
    assertEquals("y", text(fs, "/basic/c"));
    assertEquals(3, fs.list("/basic").size());
  }

  @Test
  void aSequenceCommitsOnce() throws Exception {
    for (long sequence : new long[] {1, 5, 5, 1}) {
      boolean again = sequence <= fs.transactions().lastSequence("once");
      try (Transaction txn = fs.transaction("once", sequence)) {
        txn.append("/once", utf8("#" + sequence));
        assertEquals(again, txn.isDuplicate());
        assertEquals(again, txn.commit().duplicate());
        assertEquals(sequence == 5 ? 2 : again ? -1 : 0, txn.commit().offset("/once"));
        assertTrue(fs.transactions().commit(txn.prepare()).duplicate());
      }
    }
    assertEquals("#1#5", text(fs, "/once"));
  }

  private CommitResult append(String name, long sequence, String path) throws IOException {
    return fs.transactions().append(name, sequence, Map.of(path, utf8("#" + sequence)));
  }

  @Test
  void aSequenceIsNoDuplicateForOtherFiles() throws Exception {
    append("load", 1, "/load/orders");
    append("load", 2, "/load/returns");
    for (long sequence : new long[] {1, 2}) {
      OutOfSequence refusal =
          assertThrows(OutOfSequence.class, () -> append("load", sequence, "/load/invoices"));
      assertEquals(2, refusal.lastSequence());
      assertTrue(refusal.getMessage().contains(sequence == 1 ? "/load/orders" : "/load/returns"));
    }
    assertThrows(OutOfSequence.class, () -> append("load", 1, "/load/returns"));
    assertFalse(fs.exists("/load/invoices"));

    try (Transaction repeat = fs.transaction("load", 1)) {
      repeat.append("/load/orders", utf8("recomputed"));
      repeat.append("/load/invoices", new byte[0]);
      repeat.append("/load/invoices", InputStream.nullInputStream());
      assertEquals(List.of(), repeat.commit().parts());
    }
    try (Transaction other = fs.transaction("load", 2)) {
      assertThrows(
          OutOfSequence.class,
          () -> other.append("/load/invoices", new ByteArrayInputStream(utf8("new"))));
      assertThrows(OutOfSequence.class, other::commit);
    }
  }

  @Test
  void aSequenceIsNoDuplicateOnceItsFileIsGone() throws Exception {
    append("rerun", 1, "/rerun/out");
    fs.rename("/rerun/out", "/rerun/moved");
    assertTrue(append("rerun", 1, "/rerun/moved").duplicate());
    fs.delete("/rerun/moved", false);
    assertThrows(OutOfSequence.class, () -> append("rerun", 1, "/rerun/moved"));
    fs.create("/rerun/out");
    assertThrows(OutOfSequence.class, () -> append("rerun", 1, "/rerun/out"));
  }

  @Test
  void aLowerSequenceThatWasNeverBegunIsRefused() throws Exception {
    append("daily", 20270102, "/daily");
    assertThrows(OutOfSequence.class, () -> fs.transaction("daily", 20270101));
  }

  @Test
  void aPreparedSequenceIsNotResumedForOtherFiles() throws Exception {
    long id = prepare("resume", "/resume/a");
    assertThrows(OutOfSequence.class, () -> append("resume", 1, "/resume/b"));
    assertEquals(State.PREPARED, fs.transactions().get(id).state());
    fs.transactions().abort(id);
  }

  @Test
  void aNewHolderOfANameFencesAnOpenTransactionButResumesAPreparedOne() throws Exception {
    try (Transaction zombie = fs.transaction("fence", 1)) {
      zombie.append("/fence", random(2 << 20));
      long id = prepare("fence", "/fence");
      assertEquals(State.FENCED, assertThrows(TransactionAborted.class, zombie::commit).state());
      try (Transaction resumed = fs.transaction("fence", 1)) {
        resumed.append("/fence", utf8("ignored"));
        assertEquals(id, resumed.prepare());
        assertFalse(resumed.commit().duplicate());
      }
    }
    assertEquals("part", text(fs, "/fence"));
  }

  @Test
  void anotherClientDecidesAPreparedTransaction() throws Exception {
    long committed = prepare("yes", "/external");
    long aborted = prepare("no", "/external");
    try (OnceFs other = OnceFs.connect(CLUSTER.masters());
        Transaction open = fs.transaction()) {
      Transactions all = other.transactions();
      assertThrows(InvalidArgument.class, () -> all.commit(open.id()));
      assertFalse(all.commit(committed).duplicate());
      assertTrue(all.commit(committed).duplicate());
      assertThrows(TransactionCommitted.class, () -> all.abort(committed));
      all.abort(aborted);
      all.abort(aborted);
      assertThrows(TransactionAborted.class, () -> all.commit(aborted));
      assertThrows(NotFound.class, () -> all.commit(Long.MAX_VALUE));
    }
    assertEquals("part", text(fs, "/external"));
  }

  @Test
  void aChangeToOneFileRefusesTheWholeCommit() throws Exception {
    long deleted = prepare("deleted", "/race/deleted");
    long finished = prepare("finished", "/race/finished");
    long truncated = prepare("truncated", "/race/truncated");
    fs.delete("/race/deleted", false);
    fs.finish("/race/finished");
    fs.append("/race/truncated", utf8("abc"));
    fs.truncate("/race/truncated", 1);
    assertThrows(NotFound.class, () -> fs.transactions().commit(deleted));
    assertThrows(FileFinished.class, () -> fs.transactions().commit(finished));
    assertThrows(PreconditionFailed.class, () -> fs.transactions().commit(truncated));
    fs.undelete("/race/deleted");
    assertEquals(0, fs.transactions().commit(deleted).offset("/race/deleted"));
  }

  @Test
  void oneAppendMayExceedARecordAndAChunk() throws Exception {
    byte[] content = random(20 << 20);
    fs.create("/large", Contents.SMALL_CHUNKS);
    try (Transaction txn = fs.transaction()) {
      txn.append("/large", new ByteArrayInputStream(content));
      assertEquals(0, fs.length("/large"));
      txn.commit();
    }
    assertArrayEquals(content, read(fs, "/large"));
  }

  @Test
  void aFailedStreamAbortsTheTransaction() throws Exception {
    InputStream closed = InputStream.nullInputStream();
    closed.close();
    InputStream half = new SequenceInputStream(new ByteArrayInputStream(random(3 << 20)), closed);
    try (Transaction txn = fs.transaction()) {
      assertThrows(IOException.class, () -> txn.append("/half", half));
      assertThrows(TransactionAborted.class, txn::commit);
      assertEquals(State.ABORTED, fs.transactions().get(txn.id()).state());
    }
    assertEquals(0, fs.length("/half"));
  }

  @Test
  void theMastersAbortAnAbandonedTransaction() throws Exception {
    try (Transaction txn = fs.transactions().begin(Duration.ofMillis(1))) {
      Awaitility.await().until(() -> fs.transactions().get(txn.id()).state() == State.EXPIRED);
      txn.append("/expired", utf8("late"));
      assertEquals(State.EXPIRED, assertThrows(TransactionAborted.class, txn::commit).state());
    }
  }

  @Test
  void badArgumentsAreRefused() throws Exception {
    for (String name : List.of("", "a\nb", "\ud800", "x".repeat(256))) {
      assertThrows(InvalidArgument.class, () -> fs.transaction(name, 1));
      assertThrows(InvalidArgument.class, () -> fs.transactions().lastSequence(name));
    }
    assertThrows(InvalidArgument.class, () -> fs.transaction("job", 0));
    assertThrows(InvalidArgument.class, () -> fs.transactions().begin(Duration.ofDays(8)));
    try (Transaction txn = fs.transaction()) {
      txn.append("/first-half", new byte[1]);
      assertThrows(IsADirectory.class, () -> txn.append("/", new byte[1]));
      assertThrows(TransactionAborted.class, txn::commit);
    }
  }

  @Test
  void anAbortedSequenceIsNeverReportedAsADuplicate() throws Exception {
    fs.transactions().abort(prepare("skipped", "/skipped"));
    try (Transaction later = fs.transaction("skipped", 2)) {
      assertEquals(List.of(), later.commit().parts());
    }
    assertEquals(
        2, assertThrows(OutOfSequence.class, () -> fs.transaction("skipped", 1)).lastSequence());
  }
}
