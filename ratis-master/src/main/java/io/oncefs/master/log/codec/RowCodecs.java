package io.oncefs.master.log.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.master.log.codec.proto.TableRows;
import io.oncefs.master.model.row.AdminStateRow;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MaxSubtreePath;
import io.oncefs.master.model.row.RequestRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.protocol.cluster.AdminState;
import java.util.function.Function;

/** Encodes and decodes the rows of the master's tables. */
public final class RowCodecs {
  public static final Codec<FileRow> FILE =
      codec(TableRows.FileRow.parser(), RowCodecs::write, RowCodecs::read);
  public static final Codec<ChunkRow> CHUNK =
      codec(TableRows.ChunkRow.parser(), RowCodecs::write, RowCodecs::read);
  public static final Codec<ServerRow> SERVER =
      codec(TableRows.ServerRow.parser(), RowCodecs::write, RowCodecs::read);
  public static final Codec<TrashRow> TRASH =
      codec(TableRows.TrashRow.parser(), RowCodecs::write, RowCodecs::read);
  public static final Codec<AdminStateRow> ADMIN_STATE =
      codec(TableRows.DutyRow.parser(), RowCodecs::write, RowCodecs::read);
  public static final Codec<RequestRow> REQUEST =
      codec(TableRows.RequestRow.parser(), RowCodecs::write, RowCodecs::read);

  private RowCodecs() {}

  static <M extends MessageLite, T> Codec<T> codec(
      Parser<M> parser, Function<T, M> write, Function<M, T> read) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return write.apply(value).toByteArray();
      }

      @Override
      public T decode(byte[] bytes) {
        try {
          return read.apply(parser.parseFrom(bytes));
        } catch (InvalidProtocolBufferException malformed) {
          throw new IllegalArgumentException("malformed row", malformed);
        }
      }
    };
  }

  private static TableRows.FileRow write(FileRow row) {
    FileId parent = row.parent();
    TableRows.FileRow.Builder to =
        TableRows.FileRow.newBuilder()
            .setId(row.id().value())
            .setParent(parent == null ? 0 : parent.value())
            .setName(row.name())
            .setDirectory(row.directory())
            .setCreatedMillis(row.createdMillis())
            .setModifiedMillis(row.modifiedMillis())
            .setOptions(Part.write(row.options()))
            .setSealedLength(row.sealedLength())
            .setChunks(row.chunks())
            .setLastChunk(Part.write(row.lastChunk()))
            .setOpenTail(row.openTail());
    if (row.tailBytes() != row.options().chunkBytes()) {
      to.setTailBytes(row.tailBytes());
    }
    if (!row.edits().equals(FileEdits.NONE)) {
      to.setEdits(FileRowCodecs.write(row.edits()));
    }
    MaxSubtreePath below = row.below();
    if (row.directory() && !below.equals(MaxSubtreePath.UNKNOWN)) {
      to.setBelow(
          TableRows.Reach.newBuilder().setComponents(below.components()).setBytes(below.bytes()));
    }
    return to.build();
  }

  private static FileRow read(TableRows.FileRow from) {
    return new FileRow(
        new FileId(from.getId()),
        from.getParent() == 0 ? null : new FileId(from.getParent()),
        from.getName(),
        from.getDirectory(),
        from.getCreatedMillis(),
        from.getModifiedMillis(),
        Part.read(from.getOptions()),
        from.getSealedLength(),
        from.getChunks(),
        Part.readChunk(from.getLastChunk()),
        tailBytes(from),
        from.hasBelow()
            ? new MaxSubtreePath(from.getBelow().getComponents(), from.getBelow().getBytes())
            : defaultBound(from),
        from.hasEdits() ? FileRowCodecs.read(from.getEdits()) : FileEdits.NONE);
  }

  private static long tailBytes(TableRows.FileRow from) {
    return from.getOpenTail() && from.getTailBytes() == 0
        ? from.getOptions().getChunkBytes()
        : from.getTailBytes();
  }

  private static MaxSubtreePath defaultBound(TableRows.FileRow from) {
    return from.getDirectory() ? MaxSubtreePath.UNKNOWN : MaxSubtreePath.NONE;
  }

  private static TableRows.ChunkRow write(ChunkRow row) {
    TableRows.ChunkRow.Builder to =
        TableRows.ChunkRow.newBuilder()
            .setId(row.id().value())
            .setFile(row.file().value())
            .setStart(row.start())
            .setCapacity(row.capacity())
            .addAllReplicas(row.replicas().stream().map(Part::write).toList())
            .setPredecessor(Part.write(row.predecessor()))
            .setClusterTimeMillis(row.clusterTimeMillis())
            .setShared(row.shared());
    ChunkRow.Decision decision = row.decision();
    if (decision != null) {
      to.setDecision(
          TableRows.ChunkRow.Decision.newBuilder()
              .setAt(Part.write(decision.at()))
              .addAllValid(decision.valid().stream().map(Part::write).toList()));
    }
    return to.build();
  }

  private static ChunkRow read(TableRows.ChunkRow from) {
    return new ChunkRow(
        new ChunkId(from.getId()),
        new FileId(from.getFile()),
        from.getStart(),
        from.getCapacity(),
        from.getReplicasList().stream().map(Part::readReplica).toList(),
        Part.readChunk(from.getPredecessor()),
        from.hasDecision()
            ? new ChunkRow.Decision(
                Part.read(from.getDecision().getAt()),
                from.getDecision().getValidList().stream().map(Part::readStore).toList())
            : null,
        from.getClusterTimeMillis(),
        from.getShared());
  }

  private static TableRows.ServerRow write(ServerRow row) {
    TableRows.ServerRow.Builder to =
        TableRows.ServerRow.newBuilder()
            .setStore(Part.write(row.store()))
            .setGeneration(row.generation().value())
            .setAddress(row.address())
            .setHttpAddress(row.httpAddress())
            .setRack(row.rack())
            .setRegisteredMillis(row.registeredMillis());
    Id128 startId = row.startId();
    if (startId != null) {
      to.setStartId(Part.write(startId));
    }
    return to.build();
  }

  private static ServerRow read(TableRows.ServerRow from) {
    return new ServerRow(
        Part.readStore(from.getStore()),
        new Generation(from.getGeneration()),
        from.getAddress(),
        from.getHttpAddress(),
        from.getRack(),
        from.getRegisteredMillis(),
        from.hasStartId() ? Part.read(from.getStartId()) : null);
  }

  private static TableRows.TrashRow write(TrashRow row) {
    return TableRows.TrashRow.newBuilder()
        .setFile(row.file().value())
        .setPath(row.path())
        .setDeletedMillis(row.deletedMillis())
        .setClusterTimeMillis(row.clusterTimeMillis())
        .build();
  }

  private static TrashRow read(TableRows.TrashRow from) {
    return new TrashRow(
        new FileId(from.getFile()),
        from.getPath(),
        from.getDeletedMillis(),
        from.getClusterTimeMillis());
  }

  private static TableRows.DutyRow write(AdminStateRow row) {
    return TableRows.DutyRow.newBuilder()
        .setDuty(
            switch (row.state()) {
              case MAINTENANCE -> TableRows.DutyRow.Duty.DUTY_MAINTENANCE;
              case LEAVING -> TableRows.DutyRow.Duty.DUTY_LEAVING;
              case LEFT -> TableRows.DutyRow.Duty.DUTY_LEFT;
              case FORGOTTEN -> TableRows.DutyRow.Duty.DUTY_FORGOTTEN;
              case IN_SERVICE ->
                  throw new IllegalArgumentException(
                      "a server in service must have no admin state row");
            })
        .setUntilClusterTimeMillis(row.untilClusterTimeMillis())
        .build();
  }

  private static AdminStateRow read(TableRows.DutyRow from) {
    AdminState adminState =
        switch (from.getDuty()) {
          case DUTY_MAINTENANCE -> AdminState.MAINTENANCE;
          case DUTY_LEAVING -> AdminState.LEAVING;
          case DUTY_LEFT -> AdminState.LEFT;
          case DUTY_FORGOTTEN -> AdminState.FORGOTTEN;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("unknown admin state, written by a newer version");
        };
    return new AdminStateRow(adminState, from.getUntilClusterTimeMillis());
  }

  private static TableRows.RequestRow write(RequestRow row) {
    return TableRows.RequestRow.newBuilder()
        .setResult(OutcomeCodec.write(row.result()))
        .setClusterTimeMillis(row.clusterTimeMillis())
        .build();
  }

  private static RequestRow read(TableRows.RequestRow from) {
    return new RequestRow(OutcomeCodec.read(from.getResult()), from.getClusterTimeMillis());
  }
}
