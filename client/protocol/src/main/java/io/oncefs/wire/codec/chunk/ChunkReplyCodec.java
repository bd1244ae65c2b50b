package io.oncefs.wire.codec.chunk;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkReply.Replicas;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkReply.WriterOpened;
import io.oncefs.protocol.ChunkReply.WriterPage;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.RangeDigests;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.wire.codec.ByteStrings;
import io.oncefs.wire.codec.EnumMapping;
import io.oncefs.wire.codec.FieldChecks;
import io.oncefs.wire.codec.KeyCodec;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.codec.PrepareCodec;
import io.oncefs.wire.codec.TierCodec;
import io.oncefs.wire.codec.ValueCodec;
import io.oncefs.wire.codec.WriterCodec;
import io.oncefs.wire.proto.ChunkAnswer;
import io.oncefs.wire.proto.CommittedToReply;
import io.oncefs.wire.proto.DigestsReply;
import io.oncefs.wire.proto.DoneReply;
import io.oncefs.wire.proto.FencedReply;
import io.oncefs.wire.proto.FoundRecordsReply;
import io.oncefs.wire.proto.InspectedReply;
import io.oncefs.wire.proto.ReadBytesReply;
import io.oncefs.wire.proto.ReplicaStateProto;
import io.oncefs.wire.proto.ReplicaSummaryProto;
import io.oncefs.wire.proto.ReplicasReply;
import io.oncefs.wire.proto.VoteReply;
import io.oncefs.wire.proto.WriterOpenedReply;
import io.oncefs.wire.proto.WriterPageReply;
import io.oncefs.wire.proto.WritersReply;
import java.util.List;
import java.util.TreeMap;

/** Converts chunkserver replies to and from Protobuf. The most frequent kinds are tested first. */
public final class ChunkReplyCodec {
  private static final EnumMapping<ChunkReply.ReplicaState, ReplicaStateProto> STATE =
      new EnumMapping<>(
          "replica state",
          ChunkReply.ReplicaState.class,
          ReplicaStateProto.class,
          "REPLICA_STATE_");

  private static final Done DONE = new Done();

  private ChunkReplyCodec() {}

  public static ChunkAnswer write(long id, ChunkReply reply) {
    ChunkAnswer.Builder answer = ChunkAnswer.newBuilder().setId(id);
    if (reply instanceof Appended appended) {
      answer.setAppended(AppendCodec.write(appended));
    } else if (reply instanceof Vote vote) {
      answer.setVote(
          VoteReply.newBuilder()
              .setPrepared(ValueCodec.write(vote.prepared()))
              .setTurn(vote.turn()));
    } else if (reply instanceof ReadBytes read) {
      answer.setReadBytes(write(read));
    } else if (reply instanceof Done) {
      answer.setDone(DoneReply.getDefaultInstance());
    } else if (reply instanceof Refused refused) {
      answer.setRefused(AppendCodec.write(refused));
    } else if (reply instanceof WriterOpened opened) {
      answer.setWriterOpened(
          WriterOpenedReply.newBuilder()
              .setGranted(opened.granted())
              .setRow(WriterCodec.write(opened.row())));
    } else if (reply instanceof WriterPage page) {
      answer.setWriterPage(write(page));
    } else if (reply instanceof Fenced fenced) {
      answer.setFenced(write(fenced));
    } else if (reply instanceof ChunkReply.Writers writers) {
      answer.setWriters(WritersReply.newBuilder().setTable(WriterCodec.write(writers.table())));
    } else if (reply instanceof FoundRecords found) {
      answer.setFoundRecords(write(found));
    } else if (reply instanceof CommittedTo committed) {
      CommittedToReply.Builder message =
          CommittedToReply.newBuilder()
              .setLength(committed.length())
              .setAppendedMillis(committed.appendedMillis())
              .addAllTimeMarks(committed.times().deltas());
      answer.setCommittedTo(
          committed.idleMillis() < 0 ? message : message.setIdleMillis(committed.idleMillis()));
    } else if (reply instanceof Batches batches) {
      answer.setBatches(PrepareCodec.write(batches));
    } else if (reply instanceof Replicas replicas) {
      answer.setReplicas(write(replicas));
    } else if (reply instanceof ChunkReply.Digests digests) {
      answer.setDigests(write(digests));
    } else if (reply instanceof ChunkReply.Images images) {
      answer.setImages(TierCodec.write(images));
    } else if (reply instanceof ChunkReply.Texts texts) {
      answer.setTexts(TierCodec.write(texts));
    } else if (reply instanceof ChunkReply.Encoding found) {
      answer.setEncoding(KeyCodec.write(found.encoding()));
    } else if (reply instanceof ChunkReply.Stripe stripe) {
      answer.setStripe(TierCodec.write(stripe.image()));
    } else if (reply instanceof Inspected inspected) {
      answer.setInspected(write(inspected));
    } else {
      throw new InvariantBroken("no message for " + reply.getClass());
    }
    return answer.build();
  }

  public static ChunkReply read(ChunkAnswer answer) throws MalformedMessage {
    return MalformedMessage.guard(answer, ChunkReplyCodec::readUnguarded);
  }

  private static ChunkReply readUnguarded(ChunkAnswer answer) {
    return switch (answer.getReplyCase()) {
      case APPENDED -> AppendCodec.read(answer.getAppended());
      case VOTE -> read(answer.getVote());
      case READ_BYTES -> read(answer.getReadBytes());
      case DONE -> DONE;
      case REFUSED -> AppendCodec.read(answer.getRefused());
      case WRITER_OPENED -> read(answer.getWriterOpened());
      case WRITER_PAGE -> read(answer.getWriterPage());
      case FENCED -> read(answer.getFenced());
      case WRITERS -> read(answer.getWriters());
      case FOUND_RECORDS -> read(answer.getFoundRecords());
      case COMMITTED_TO ->
          new CommittedTo(
              FieldChecks.notNegative("committed_to.length", answer.getCommittedTo().getLength()),
              answer.getCommittedTo().hasIdleMillis()
                  ? FieldChecks.notNegative(
                      "committed_to.idle_millis", answer.getCommittedTo().getIdleMillis())
                  : -1,
              answer.getCommittedTo().getAppendedMillis(),
              TimeMarks.ofDeltas(answer.getCommittedTo().getTimeMarksList()));
      case BATCHES -> PrepareCodec.read(answer.getBatches());
      case REPLICAS -> read(answer.getReplicas());
      case DIGESTS -> read(answer.getDigests());
      case INSPECTED -> read(answer.getInspected());
      case STRIPE -> new ChunkReply.Stripe(TierCodec.read(answer.getStripe()));
      case ENCODING -> new ChunkReply.Encoding(KeyCodec.read(answer.getEncoding()));
      case TEXTS -> TierCodec.read(answer.getTexts());
      case IMAGES -> TierCodec.read(answer.getImages());
      case REPLY_NOT_SET ->
          throw new IllegalArgumentException("the reply is missing or newer than this process");
    };
  }

  private static Vote read(VoteReply vote) {
    return new Vote(
        ValueCodec.readPosition("vote.prepared", vote.hasPrepared(), vote.getPrepared()),
        vote.getTurn());
  }

  private static ReadBytesReply write(ReadBytes read) {
    return ReadBytesReply.newBuilder()
        .setContent(ByteStrings.write(read.bytes()))
        .setCrc32C(read.crc32c())
        .setCommittedLength(read.committedLength())
        .setSealed(read.sealed())
        .build();
  }

  private static ReadBytes read(ReadBytesReply read) {
    FieldChecks.within(
        0, Limits.READ_BYTES_MAX, "bytes of the content read", read.getContent().size());
    return new ReadBytes(
        ByteStrings.read(read.getContent()),
        read.getCrc32C(),
        FieldChecks.notNegative("read_bytes.committed_length", read.getCommittedLength()),
        read.getSealed());
  }

  private static WriterOpened read(WriterOpenedReply opened) {
    return new WriterOpened(
        opened.getGranted(),
        WriterCodec.read(
            FieldChecks.present("writer_opened.row", opened.hasRow(), opened.getRow())));
  }

  private static FencedReply write(Fenced fenced) {
    FencedReply.Builder message =
        FencedReply.newBuilder()
            .setStore(ValueCodec.write(fenced.store().id()))
            .setGeneration(fenced.generation().value())
            .setSealed(fenced.sealed())
            .setPrepared(ValueCodec.write(fenced.prepared()))
            .setCommitted(fenced.committed())
            .setAppendedMillis(fenced.appendedMillis())
            .addAllTimeMarks(fenced.times().deltas());
    Position before = fenced.beforeUndecided();
    return (before == null ? message : message.setBeforeUndecided(ValueCodec.write(before)))
        .build();
  }

  private static Fenced read(FencedReply fenced) {
    return new Fenced(
        new StoreId(ValueCodec.readId("fenced.store", fenced.hasStore(), fenced.getStore())),
        new Generation(fenced.getGeneration()),
        fenced.getSealed(),
        ValueCodec.readPosition("fenced.prepared", fenced.hasPrepared(), fenced.getPrepared()),
        FieldChecks.notNegative("fenced.committed", fenced.getCommitted()),
        fenced.getAppendedMillis(),
        fenced.hasBeforeUndecided()
            ? ValueCodec.readPosition("fenced.before_undecided", true, fenced.getBeforeUndecided())
            : null,
        TimeMarks.ofDeltas(fenced.getTimeMarksList()));
  }

  private static ChunkReply.Writers read(WritersReply writers) {
    return new ChunkReply.Writers(WriterCodec.readTable(writers.hasTable(), writers.getTable()));
  }

  private static WriterPageReply write(WriterPage page) {
    WriterPageReply.Builder message = WriterPageReply.newBuilder();
    page.rows().forEach(row -> message.addRows(WriterCodec.write(row)));
    WriterId next = page.next();
    if (next != null) {
      message.setNext(WriterCodec.write(next));
    }
    return message.build();
  }

  private static WriterPage read(WriterPageReply page) {
    return new WriterPage(
        FieldChecks.list(
            0, Limits.PAGE_MAX, "writer_page.rows", page.getRowsList(), WriterCodec::read),
        page.hasNext() ? WriterCodec.read(page.getNext()) : null);
  }

  private static FoundRecordsReply write(FoundRecords found) {
    FoundRecordsReply.Builder message =
        FoundRecordsReply.newBuilder()
            .setComplete(found.complete())
            .setSealed(found.sealed())
            .setNextLsn(found.nextLsn())
            .setInherited(found.inherited());
    message.getPlaceholdersBuilder().addAllSequences(found.placeholders());
    found.results().forEach(result -> message.addResults(WriterCodec.write(result)));
    return message.build();
  }

  private static FoundRecords read(FoundRecordsReply found) {
    return new FoundRecords(
        FieldChecks.list(
            0, Limits.PAGE_MAX, "found_records.results", found.getResultsList(), WriterCodec::read),
        found.getComplete(),
        found.getSealed(),
        FieldChecks.notNegative("found_records.next_lsn", found.getNextLsn()),
        FieldChecks.list(
            0,
            Limits.PAGE_MAX,
            "found_records.placeholders",
            found.getPlaceholders().getSequencesList(),
            sequence -> sequence),
        FieldChecks.notNegative("found_records.inherited", found.getInherited()));
  }

  private static ReplicasReply write(Replicas replicas) {
    ReplicasReply.Builder message = ReplicasReply.newBuilder().setComplete(replicas.complete());
    replicas.replicas().forEach(each -> message.addReplicas(write(each)));
    return message.build();
  }

  private static ReplicaSummaryProto.Builder write(ReplicaSummary replica) {
    ReplicaSummaryProto.Builder summary =
        ReplicaSummaryProto.newBuilder()
            .setChunk(replica.chunk().value())
            .setState(STATE.write(replica.state()))
            .setPrepared(ValueCodec.write(replica.prepared()))
            .setDescribed(replica.described());
    Fragment fragment = replica.fragment();
    return fragment == null
        ? summary
        : summary.setFragment(ValueCodec.write(fragment.describe(List.of())));
  }

  private static DigestsReply write(ChunkReply.Digests digests) {
    DigestsReply.Builder message =
        DigestsReply.newBuilder().putAllByRange(digests.byRange()).setEndRange(digests.endRange());
    digests.unsealed().forEach(each -> message.addUnsealed(write(each)));
    return message.build();
  }

  private static ChunkReply.Digests read(DigestsReply digests) {
    long endRange =
        FieldChecks.within(1, RangeDigests.NO_END, "digests.end_range", digests.getEndRange());
    FieldChecks.within(0, Limits.PAGE_MAX, "number of digests", digests.getByRangeCount());
    digests
        .getByRangeMap()
        .keySet()
        .forEach(range -> FieldChecks.within(0, endRange, "range of a digest", range));
    return new ChunkReply.Digests(
        new TreeMap<>(digests.getByRangeMap()),
        FieldChecks.list(
            0,
            Limits.PAGE_MAX,
            "unsealed replicas",
            digests.getUnsealedList(),
            ChunkReplyCodec::read),
        endRange);
  }

  private static Replicas read(ReplicasReply replicas) {
    return new Replicas(
        FieldChecks.list(
            0, Limits.PAGE_MAX, "replicas", replicas.getReplicasList(), ChunkReplyCodec::read),
        replicas.getComplete());
  }

  private static ReplicaSummary read(ReplicaSummaryProto summary) {
    return new ReplicaSummary(
        new ChunkId(summary.getChunk()),
        STATE.read(summary.getState()),
        ValueCodec.readPosition("summary.prepared", summary.hasPrepared(), summary.getPrepared()),
        summary.getDescribed(),
        summary.hasFragment()
            ? Fragment.of(ValueCodec.readChunk(0, true, summary.getFragment()))
            : null);
  }

  private static InspectedReply write(Inspected inspected) {
    InspectedReply.Builder message =
        InspectedReply.newBuilder()
            .setState(STATE.write(inspected.state()))
            .setPrepared(ValueCodec.write(inspected.prepared()))
            .setCommitted(inspected.committed());
    ChunkDescription description = inspected.description();
    if (description != null) {
      message.setDescription(ValueCodec.write(description));
    }
    return message.build();
  }

  private static Inspected read(InspectedReply inspected) {
    return new Inspected(
        STATE.read(inspected.getState()),
        ValueCodec.readPosition(
            "inspected.prepared", inspected.hasPrepared(), inspected.getPrepared()),
        FieldChecks.notNegative("inspected.committed", inspected.getCommitted()),
        inspected.hasDescription()
            ? ValueCodec.readChunk(0, true, inspected.getDescription())
            : null);
  }
}
