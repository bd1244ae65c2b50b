package io.oncefs.master.log.codec;

import io.oncefs.common.FileId;
import io.oncefs.master.log.codec.proto.MirrorRows;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.LateRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.wire.codec.MirrorStepCodec;
import org.jspecify.annotations.Nullable;

/** Encodes the rows of mirrors. */
public final class MirrorCodecs {
  public static final Codec<MirrorRow> MIRROR =
      RowCodecs.codec(
          MirrorRows.MirrorRow.parser(), MirrorCodecs::writeMirror, MirrorCodecs::readMirror);
  public static final Codec<CopyRow> COPY =
      RowCodecs.codec(MirrorRows.CopyRow.parser(), MirrorCodecs::writeCopy, MirrorCodecs::readCopy);

  public static final Codec<LateRow> LATE =
      RowCodecs.codec(
          MirrorRows.LateRow.parser(),
          row ->
              MirrorRows.LateRow.newBuilder()
                  .setDirectory(write(row.directory()))
                  .setName(row.name())
                  .build(),
          from -> new LateRow(read(from.getDirectory()), from.getName()));

  private MirrorCodecs() {}

  private static long write(@Nullable FileId file) {
    return file == null ? 0 : file.value();
  }

  private static @Nullable FileId read(long file) {
    return file == 0 ? null : new FileId(file);
  }

  private static MirrorRows.MirrorRow writeMirror(MirrorRow row) {
    MirrorRows.MirrorRow.Builder to =
        MirrorRows.MirrorRow.newBuilder()
            .setId(row.id())
            .setCreatedMillis(row.createdMillis())
            .setSource(row.source())
            .setPhase(MirrorRows.MirrorRow.Phase.valueOf(row.phase().name()))
            .setProgress(MirrorStepCodec.encode(row.progress()))
            .setHolder(row.lease().holder())
            .setSession(row.lease().session())
            .setFailback(row.lease().failback())
            .setSkippedEntries(row.health().skippedEntries())
            .setHeartbeatClusterTimeMillis(row.lease().renewed().clusterTimeMillis())
            .setHeartbeatWallMillis(row.lease().renewed().wallMillis())
            .setCurrentMillis(row.health().currentMillis())
            .setSkippedBytes(row.health().skippedBytes())
            .setProblem(row.health().problem())
            .setFileProblem(row.health().fileProblem())
            .setStage(row.stage() == SwitchStage.NONE ? "" : row.stage().name())
            .setSourceMirror(row.pairing().sourceMirror())
            .setDiverged(write(row.pairing().diverged()));
    SourceCluster cluster = row.pairing().cluster();
    if (cluster != null) {
      to.setCluster(MirrorStepCodec.encode(cluster));
    }
    MirrorRow.Pending pending = row.pending();
    if (pending != null) {
      to.setTransaction(pending.transaction()).setBegin(MirrorStepCodec.encode(pending.begin()));
    }
    return to.build();
  }

  private static MirrorRow readMirror(MirrorRows.MirrorRow from) {
    return new MirrorRow(
        from.getId(),
        from.getCreatedMillis(),
        from.getSource(),
        MirrorStatus.Phase.valueOf(from.getPhase().name()),
        (MirrorStep.Progress) MirrorStepCodec.decode(from.getProgress()),
        new MirrorRow.Lease(
            from.getHolder(),
            from.getSession(),
            from.getFailback(),
            new Stamp(from.getHeartbeatWallMillis(), from.getHeartbeatClusterTimeMillis())),
        new MirrorRow.Health(
            from.getCurrentMillis(),
            from.getSkippedBytes(),
            from.getSkippedEntries(),
            from.getProblem(),
            from.getFileProblem()),
        from.getTransaction() == 0
            ? null
            : new MirrorRow.Pending(
                from.getTransaction(), (MirrorStep.Begin) MirrorStepCodec.decode(from.getBegin())),
        new MirrorRow.Pairing(
            from.getCluster().isEmpty() ? null : MirrorStepCodec.decodeCluster(from.getCluster()),
            from.getStage().isEmpty() ? SwitchStage.NONE : SwitchStage.valueOf(from.getStage()),
            from.getSourceMirror(),
            read(from.getDiverged())));
  }

  private static MirrorRows.CopyRow writeCopy(CopyRow row) {
    return MirrorRows.CopyRow.newBuilder()
        .setMirror(row.mirror())
        .setSource(row.source().value())
        .setTruncations(row.truncations())
        .setSettledChunk(row.settledChunk())
        .setFormer(write(row.former()))
        .build();
  }

  private static CopyRow readCopy(MirrorRows.CopyRow from) {
    return new CopyRow(
        from.getMirror(),
        new FileId(from.getSource()),
        from.getTruncations(),
        from.getSettledChunk(),
        read(from.getFormer()));
  }
}
