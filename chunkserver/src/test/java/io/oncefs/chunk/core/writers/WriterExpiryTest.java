package io.oncefs.chunk.core.writers;

import static io.oncefs.chunk.core.CoreFixture.CHUNK;
import static io.oncefs.chunk.core.CoreFixture.HERE;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static io.oncefs.chunk.core.CoreFixture.append;
import static io.oncefs.chunk.core.CoreFixture.chunk;
import static io.oncefs.chunk.core.CoreFixture.random;
import static io.oncefs.chunk.core.CoreFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.core.CoreFixture.Call;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.WriterOpened;
import io.oncefs.protocol.ChunkReply.WriterPage;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.CloseWriter;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.ListWriters;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.ChunkRequest.RemoveWriter;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterRow.Life;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a primary evicts closed and idle writers from the writer table. */
class WriterExpiryTest {
  private static final WriterId NAMED = WriterId.named("ingest-7");
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
  private static final long WEEK_MILLIS = 7 * 24 * HOUR_MILLIS;

  private CoreFixture fixture = CoreFixture.leading();
  private int nextWriter = 1_000;

  private Call ask(ChunkRequest request) {
    Call call = fixture.ask(request);
    fixture.commitAll();
    return call;
  }

  /**
   * Appends as a new writer, which makes the primary check for expired writers. Returns those that
   * it evicted.
   */
  private List<WriterId> evictedByNextAppend() {
    int before = fixture.stored.size();
    ask(append(random(nextWriter++), 0, record(1, "x"))).answered(Appended.class);
    List<WriterId> evicted = new ArrayList<>();
    for (Change each : fixture.stored.subList(before, fixture.stored.size())) {
      if (each instanceof Change.Append appended) {
        appended.batch().records().stream()
            .filter(one -> one.kind() == RecordKind.EVICT_WRITER)
            .forEach(one -> evicted.add(one.writer()));
      }
    }
    return evicted;
  }

  @Test
  void evictsAClosedWriterAfterAnHour() {
    ask(append(random(1), 0, record(1, "a")));
    ask(new CloseWriter(CHUNK, random(1), new WriterEpoch(0)));
    fixture.advance(HOUR_MILLIS - 1);
    assertEquals(List.of(), evictedByNextAppend());
    fixture.advance(MINUTE_MILLIS);
    assertEquals(List.of(random(1)), evictedByNextAppend());
  }

  @Test
  void anEvictedWriterIsRefusedAsExpired() {
    ask(append(random(1), 0, record(1, "a")));
    fixture.advance(WEEK_MILLIS);
    assertEquals(Code.WRITER_EXPIRED, ask(append(random(1), 1, record(2, "b"))).refused());
  }

  @Test
  void reportsAnEvictionOnlyAfterItsCommit() {
    ask(append(random(1), 0, record(1, "a")));
    fixture.advance(WEEK_MILLIS);
    Call call = fixture.ask(append(random(1), 1, record(2, "b")));
    call.unanswered();
    fixture.commitAll();
    assertEquals(Code.WRITER_EXPIRED, call.refused());
  }

  @Test
  void everyRecordResetsTheIdleTime() {
    ask(append(random(1), 0, record(1, "a")));
    fixture.advance(WEEK_MILLIS - 1);
    ask(append(random(1), 1, record(2, "b"))).answered(Appended.class);
    fixture.advance(WEEK_MILLIS - 1);
    ask(append(random(1), 2, record(3, "c"))).answered(Appended.class);
  }

  @Test
  void namedWritersAreNeverEvicted() {
    ask(new OpenWriter(CHUNK, NAMED, 5, new WriterEpoch(0))).answered(WriterOpened.class);
    fixture.advance(100 * WEEK_MILLIS);
    assertEquals(List.of(), evictedByNextAppend());
    ask(append(NAMED, 1, 0, record(1, "a"))).answered(Appended.class);
  }

  @Test
  void idleTimesAreInheritedWithTheTable() {
    inherit(List.of(closed(1, HOUR_MILLIS - MINUTE_MILLIS), closed(2, 0)));
    assertEquals(List.of(), evictedByNextAppend());
    fixture.advance(MINUTE_MILLIS);
    assertEquals(List.of(random(1)), evictedByNextAppend());
  }

  @Test
  void evictionMakesRoomInAFullTable() {
    List<WriterRow> rows = new ArrayList<>();
    for (int i = 1; i <= Limits.WRITERS_PER_FILE_MAX; i++) {
      rows.add(closed(i, HOUR_MILLIS - MINUTE_MILLIS));
    }
    inherit(rows);
    WriterId newWriter = random(Limits.WRITERS_PER_FILE_MAX + 1);
    assertEquals(Code.TOO_MANY_WRITERS, ask(append(newWriter, 0, record(1, "x"))).refused());
    fixture.advance(MINUTE_MILLIS);
    ask(append(newWriter, 0, record(1, "x"))).answered(Appended.class);
    WriterPage page = ask(new ListWriters(CHUNK, newWriter, 1)).answered(WriterPage.class);
    assertEquals(newWriter, page.rows().get(0).writer());
  }

  @Test
  void aReplicaReportsHowLongItHeldTheTable() {
    fixture = new CoreFixture();
    FirstBatch first = new FirstBatch(chunk(null, SECOND, HERE, THIRD), WriterTable.EMPTY);
    fixture.ask(CoreFixture.prepare(Position.ZERO, first, 0));
    fixture.drain().durable();
    fixture.advance(10 * MINUTE_MILLIS);
    fixture.ask(new FetchWriters(CHUNK, first.after(Position.ZERO)));
    fixture.drain().durable();
    assertEquals(10 * MINUTE_MILLIS * 1_000_000, fixture.tableRequests.get(0).heldNanos());
    assertEquals(false, fixture.core.isEvictable());
    fixture.timer(ChunkTimer.RETIRE);
    assertEquals(true, fixture.core.isEvictable());
  }

  @Test
  void aRemovedWriterLeavesAPermanentTombstone() {
    ask(new OpenWriter(CHUNK, NAMED, 5, new WriterEpoch(0))).answered(WriterOpened.class);
    ask(append(NAMED, 1, 0, record(1, "a"))).answered(Appended.class);
    ask(new RemoveWriter(CHUNK, NAMED)).answered(ChunkReply.Done.class);
    ask(new RemoveWriter(CHUNK, NAMED)).answered(ChunkReply.Done.class);
    fixture.advance(100 * WEEK_MILLIS);
    assertEquals(Code.WRITER_EXPIRED, ask(append(NAMED, 1, 1, record(2, "b"))).refused());
    assertEquals(
        Code.WRITER_EXPIRED, ask(new OpenWriter(CHUNK, NAMED, 6, new WriterEpoch(1))).refused());
    assertEquals(Code.INVALID, ask(new RemoveWriter(CHUNK, random(1))).refused());
  }

  @Test
  void writersAreListedInPages() {
    for (int i = 1; i <= 5; i++) {
      ask(append(random(i), 0, record(1, "a")));
    }
    List<WriterId> listed = new ArrayList<>();
    WriterId from = null;
    do {
      WriterPage page = ask(new ListWriters(CHUNK, from, 2)).answered(WriterPage.class);
      page.rows().forEach(each -> listed.add(each.writer()));
      from = page.next();
    } while (from != null);
    List<WriterId> all = new ArrayList<>();
    for (int i = 1; i <= 5; i++) {
      all.add(random(i));
    }
    assertEquals(all.stream().sorted().toList(), listed);
  }

  private void inherit(List<WriterRow> rows) {
    fixture = new CoreFixture();
    Predecessor before =
        new Predecessor(
            new ChunkId(4), new Position(3, 10, Digest.NONE), List.of(CoreFixture.at(SECOND)));
    fixture.ask(new OpenChunk(chunk(before, HERE, SECOND, THIRD)));
    fixture.answers(SECOND, new ChunkReply.Writers(new WriterTable(new WriterEpoch(0), rows)));
    fixture.commitAll();
  }

  private static WriterRow closed(int number, long idleMillis) {
    return new WriterRow(
        random(number),
        Life.CLOSED,
        new WriterEpoch(0),
        0,
        1,
        1,
        new ChunkId(4),
        List.of(),
        idleMillis);
  }
}
