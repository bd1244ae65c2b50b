package io.oncefs.wire.codec;

import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Cut;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.wire.proto.ChunkInfoProto;
import io.oncefs.wire.proto.CutProto;
import io.oncefs.wire.proto.DataFragmentProto;
import io.oncefs.wire.proto.FileAccessProto;
import io.oncefs.wire.proto.FileExtentProto;
import io.oncefs.wire.proto.FileLayoutProto;
import io.oncefs.wire.proto.FileOptionsProto;
import io.oncefs.wire.proto.FileStatusProto;
import io.oncefs.wire.proto.RevisionsProto;
import io.oncefs.wire.proto.ServerDutyProto;
import io.oncefs.wire.proto.ServerInfoProto;
import java.util.List;

/** Converts the masters' information on files, chunks and servers to and from Protobuf. */
final class FileCodec {
  static final EnumMapping<AdminState, ServerDutyProto> DUTY =
      new EnumMapping<>("server duty", AdminState.class, ServerDutyProto.class, "SERVER_DUTY_");

  private static final EnumMapping<Access, FileAccessProto> ACCESS =
      new EnumMapping<>("file access", Access.class, FileAccessProto.class, "FILE_ACCESS_");

  /** The heartbeat age of a server that never sent one. */
  private static final long NO_HEARTBEAT = -1;

  /** It leaves room for wider codes. */
  private static final int DATA_FRAGMENTS_MAX = 255;

  private FileCodec() {}

  static FileOptionsProto write(FileOptions options) {
    return FileOptionsProto.newBuilder()
        .setReplication(options.replication())
        .setMinimumReplicas(options.minimumReplicas())
        .setChunkBytes(options.chunkBytes())
        .build();
  }

  static FileOptions read(FileOptionsProto options) {
    return new FileOptions(
        FieldChecks.within(
            0, Limits.REPLICATION_MAX, "options.replication", options.getReplication()),
        FieldChecks.within(
            0, Limits.REPLICATION_MAX, "options.minimum_replicas", options.getMinimumReplicas()),
        FieldChecks.within(
            0, Limits.CHUNK_BYTES_MAX, "options.chunk_bytes", options.getChunkBytes()));
  }

  static FileStatusProto write(FileStatus status) {
    FileStatusProto.Builder message =
        FileStatusProto.newBuilder()
            .setPath(status.path())
            .setFile(status.file().value())
            .setDirectory(status.directory())
            .setSealedLength(status.sealedLength())
            .setOpenTail(status.openTail())
            .setChunks(status.chunks())
            .setCreatedMillis(status.createdMillis())
            .setModifiedMillis(status.modifiedMillis())
            .setOptions(write(status.options()))
            .setFirstOffset(status.firstOffset())
            .setAccess(write(status.access()));
    if (!status.revisions().equals(Revisions.NONE)) {
      message.setRevisions(write(status.revisions()));
    }
    return message.build();
  }

  static FileStatus read(FileStatusProto status) {
    return new FileStatus(
        FieldChecks.path(status.getPath()),
        new FileId(status.getFile()),
        status.getDirectory(),
        FieldChecks.notNegative("status.sealed_length", status.getSealedLength()),
        status.getOpenTail(),
        FieldChecks.notNegative("status.chunks", status.getChunks()),
        status.getCreatedMillis(),
        status.getModifiedMillis(),
        read(status.getOptions()),
        FieldChecks.notNegative("status.first_offset", status.getFirstOffset()),
        read(status.getAccess()),
        read(status.getRevisions()));
  }

  static RevisionsProto write(Revisions revisions) {
    RevisionsProto.Builder message =
        RevisionsProto.newBuilder().setPending(revisions.pending()).setOrigin(revisions.origin());
    for (Revisions.Entry each : revisions.entries()) {
      message.addEntriesBuilder().setNumber(each.number()).setStart(each.start());
    }
    return message.build();
  }

  static Revisions read(RevisionsProto revisions) {
    if (revisions.getEntriesCount() == 0 && !revisions.getPending() && revisions.getOrigin() == 0) {
      return Revisions.NONE;
    }
    return new Revisions(
        FieldChecks.list(
            0,
            Revisions.ENTRIES_MAX,
            "revisions",
            revisions.getEntriesList(),
            each ->
                new Revisions.Entry(
                    FieldChecks.notNegative("revision.number", each.getNumber()),
                    FieldChecks.notNegative("revision.start", each.getStart()))),
        revisions.getPending(),
        FieldChecks.notNegative("revisions.origin", revisions.getOrigin()));
  }

  static FileAccessProto write(Access access) {
    return access == Access.WRITABLE
        ? FileAccessProto.FILE_ACCESS_UNSPECIFIED
        : ACCESS.write(access);
  }

  static Access read(FileAccessProto access) {
    return access == FileAccessProto.FILE_ACCESS_UNSPECIFIED
        ? Access.WRITABLE
        : ACCESS.read(access);
  }

  static List<CutProto> write(Truncations truncations) {
    return truncations.cuts().stream()
        .map(cut -> CutProto.newBuilder().setNumber(cut.number()).setLength(cut.length()).build())
        .toList();
  }

  static Truncations readCuts(List<CutProto> cuts) {
    return new Truncations(
        FieldChecks.list(
            0,
            Truncations.CUTS_MAX,
            "cuts",
            cuts,
            cut ->
                new Cut(cut.getNumber(), FieldChecks.notNegative("cut.length", cut.getLength()))));
  }

  static FileLayoutProto write(FileLayout layout) {
    FileLayoutProto.Builder message =
        FileLayoutProto.newBuilder()
            .setFirstOffset(layout.firstOffset())
            .setSealedLength(layout.sealedLength())
            .setFinished(layout.finished());
    message.addAllCuts(write(layout.truncations()));
    if (!layout.revisions().equals(Revisions.NONE)) {
      message.setRevisions(write(layout.revisions()));
    }
    ChunkInfo last = layout.lastChunk();
    if (last != null) {
      message.setLastChunk(write(last));
    }
    if (layout.isReinstated()) {
      message.setReinstatedLength(layout.reinstatedLength());
    }
    return message.build();
  }

  static FileLayout read(FileLayoutProto layout) {
    return new FileLayout(
        FieldChecks.notNegative("layout.first_offset", layout.getFirstOffset()),
        FieldChecks.notNegative("layout.sealed_length", layout.getSealedLength()),
        layout.getFinished(),
        readCuts(layout.getCutsList()),
        layout.hasLastChunk() ? read(layout.getLastChunk()) : null,
        read(layout.getRevisions()),
        layout.hasReinstatedLength()
            ? FieldChecks.notNegative("layout.reinstated_length", layout.getReinstatedLength())
            : FileLayout.NOT_REINSTATED);
  }

  private static ChunkInfo.Extent read(FileExtentProto extent) {
    return new ChunkInfo.Extent(
        FieldChecks.notNegative("extent.start", extent.getStart()),
        FieldChecks.within(
            0, Limits.CHUNK_BYTES_MAX, "extent.offset_in_chunk", extent.getOffsetInChunk()),
        FieldChecks.within(0, Limits.CHUNK_BYTES_MAX, "extent.length", extent.getLength()));
  }

  static ChunkInfoProto write(ChunkInfo chunk) {
    ChunkInfoProto.Builder message =
        ChunkInfoProto.newBuilder()
            .setDescription(ValueCodec.write(chunk.description()))
            .setTier(chunk.tier())
            .addAllRacks(chunk.racks());
    Position sealedAt = chunk.sealedAt();
    if (sealedAt != null) {
      message.setSealedAt(ValueCodec.write(sealedAt));
    }
    ChunkInfo.Extent extent = chunk.extent();
    if (extent != null) {
      message.setExtent(
          FileExtentProto.newBuilder()
              .setStart(extent.start())
              .setOffsetInChunk(extent.offsetInChunk())
              .setLength(extent.length()));
    }
    ChunkInfo.Image image = chunk.image();
    if (image != null) {
      message
          .setImageBytes(image.bytes())
          .setEncoding(KeyCodec.write(image.encoding()))
          .setKeyDestroyed(image.keyDestroyed());
    }
    for (ChunkInfo.DataFragment each : chunk.dataFragments()) {
      message.addDataFragments(
          DataFragmentProto.newBuilder()
              .setOffset(each.offset())
              .setLength(each.length())
              .setHolder(ValueCodec.write(each.holder())));
    }
    return message.build();
  }

  static ChunkInfo read(ChunkInfoProto chunk) {
    int replicasMin = chunk.hasSealedAt() ? 0 : 1;
    return new ChunkInfo(
        ValueCodec.readChunk(replicasMin, chunk.hasDescription(), chunk.getDescription()),
        chunk.hasSealedAt()
            ? ValueCodec.readPosition("chunk.sealed_at", true, chunk.getSealedAt())
            : null,
        chunk.hasExtent() ? read(chunk.getExtent()) : null,
        TierCodec.text("name", chunk.getTier()),
        FieldChecks.list(
            0,
            DATA_FRAGMENTS_MAX,
            "chunk.data_fragments",
            chunk.getDataFragmentsList(),
            FileCodec::read),
        chunk.getImageBytes() > 0
            ? new ChunkInfo.Image(
                chunk.getImageBytes(), KeyCodec.read(chunk.getEncoding()), chunk.getKeyDestroyed())
            : null,
        chunk.getRacksList().stream().map(FieldChecks::rack).toList());
  }

  private static ChunkInfo.DataFragment read(DataFragmentProto fragment) {
    return new ChunkInfo.DataFragment(
        FieldChecks.notNegative("data_fragment.offset", fragment.getOffset()),
        FieldChecks.notNegative("data_fragment.length", fragment.getLength()),
        ValueCodec.read(fragment.getHolder()));
  }

  static ServerInfoProto write(ServerInfo server) {
    return ServerInfoProto.newBuilder()
        .setStore(ValueCodec.write(server.store().id()))
        .setGeneration(server.generation().value())
        .setAddress(server.address())
        .setHttpAddress(server.httpAddress())
        .setRack(server.rack())
        .setLive(server.live())
        .setHeartbeatAgeMillis(server.heartbeatAgeMillis())
        .setCapacityBytes(server.capacityBytes())
        .setFreeBytes(server.freeBytes())
        .setChunks(server.chunks())
        .setDuty(DUTY.write(server.duty()))
        .setDutyLeftMillis(server.dutyLeftMillis())
        .setDepending(server.depending())
        .build();
  }

  static ServerInfo read(ServerInfoProto server) {
    return new ServerInfo(
        new StoreId(ValueCodec.readId("server.store", server.hasStore(), server.getStore())),
        new Generation(server.getGeneration()),
        FieldChecks.address("server's address", server.getAddress()),
        FieldChecks.address("server's http address", server.getHttpAddress()),
        FieldChecks.rack(server.getRack()),
        server.getLive(),
        FieldChecks.atLeast(
            NO_HEARTBEAT, "server.heartbeat_age_millis", server.getHeartbeatAgeMillis()),
        FieldChecks.notNegative("server.capacity_bytes", server.getCapacityBytes()),
        FieldChecks.notNegative("server.free_bytes", server.getFreeBytes()),
        FieldChecks.notNegative("server.chunks", server.getChunks()),
        DUTY.read(server.getDuty()),
        FieldChecks.notNegative("server.duty_left_millis", server.getDutyLeftMillis()),
        FieldChecks.atLeast(-1, "server.depending", server.getDepending()));
  }
}
