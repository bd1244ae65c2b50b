package io.oncefs.wire.codec;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.wire.proto.CommitsReply;
import io.oncefs.wire.proto.CopiesReply;
import io.oncefs.wire.proto.ListCommitsRequest;
import io.oncefs.wire.proto.ListCopiesRequest;
import io.oncefs.wire.proto.MirrorChangeRequest;
import io.oncefs.wire.proto.MirrorDetailsProto;
import io.oncefs.wire.proto.MirrorPhaseProto;
import io.oncefs.wire.proto.MirrorStatusProto;
import io.oncefs.wire.proto.MirrorsReply;
import io.oncefs.wire.proto.RequestIdProto;
import io.oncefs.wire.proto.SwitchStageProto;

/** Converts the requests and replies of mirrors to and from Protobuf. */
final class MirrorCodec {
  private static final EnumMapping<MirrorStatus.Phase, MirrorPhaseProto> PHASE =
      new EnumMapping<>(
          "phase of a mirror", MirrorStatus.Phase.class, MirrorPhaseProto.class, "MIRROR_PHASE_");

  private static final EnumMapping<SwitchStage, SwitchStageProto> STAGE =
      new EnumMapping<>(
          "stage of a switch", SwitchStage.class, SwitchStageProto.class, "SWITCH_STAGE_");

  private MirrorCodec() {}

  static MirrorChangeRequest write(RequestIdProto request, MirrorChange change) {
    return MirrorChangeRequest.newBuilder()
        .setRequest(request)
        .setPath(change.path())
        .setSession(change.session())
        .addAllSteps(change.steps().stream().map(MirrorStepCodec::write).toList())
        .build();
  }

  static MirrorChange read(RequestId request, MirrorChangeRequest from) {
    return new MirrorChange(
        request,
        FieldChecks.path(from.getPath()),
        from.getSession(),
        FieldChecks.list(
            0, Limits.MIRROR_STEPS_MAX, "steps", from.getStepsList(), MirrorStepCodec::read));
  }

  static ListCopiesRequest write(MasterRequest.ListCopies request) {
    return ListCopiesRequest.newBuilder()
        .setPath(request.path())
        .addAllSources(request.sources().stream().map(FileId::value).toList())
        .setStartAfter(request.startAfter())
        .setSettledToo(request.settledToo())
        .build();
  }

  static MasterRequest.ListCopies read(ListCopiesRequest from) {
    return new MasterRequest.ListCopies(
        FieldChecks.path(from.getPath()),
        FieldChecks.list(0, Limits.PAGE_MAX, "sources", from.getSourcesList(), FileId::new),
        FieldChecks.within(0, Long.MAX_VALUE - 1, "list_copies.start_after", from.getStartAfter()),
        from.getSettledToo());
  }

  static ListCommitsRequest write(MasterRequest.ListCommits request) {
    return ListCommitsRequest.newBuilder()
        .setPath(request.path())
        .setStartAfter(request.startAfter())
        .build();
  }

  static MasterRequest.ListCommits read(ListCommitsRequest from) {
    return new MasterRequest.ListCommits(
        FieldChecks.path(from.getPath()), TransactionCodec.name(from.getStartAfter()));
  }

  static MirrorsReply write(MasterReply.Mirrors reply) {
    MirrorsReply.Builder to = MirrorsReply.newBuilder();
    for (MirrorStatus each : reply.mirrors()) {
      MirrorStatusProto.Builder status =
          to.addMirrorsBuilder()
              .setPath(each.path())
              .setSource(each.source())
              .setPhase(PHASE.write(each.phase()))
              .setProgress(MirrorStepCodec.writeProgress(each.progress()))
              .setHeartbeatMillis(each.heartbeatMillis())
              .setCurrentMillis(each.currentMillis())
              .setSkippedBytes(each.skippedBytes())
              .setSkippedEntries(each.skippedEntries())
              .setProblem(each.problem());
      if (!each.details().equals(MirrorStatus.Details.NONE)) {
        status.setDetails(write(each.details()));
      }
      if (each.silentMillis() != MirrorStatus.UNKNOWN) {
        status.setSilentMillis(each.silentMillis());
      }
    }
    return to.build();
  }

  static MasterReply.Mirrors read(MirrorsReply from) {
    return new MasterReply.Mirrors(
        FieldChecks.list(
            0, Limits.PAGE_MAX, "mirrors", from.getMirrorsList(), MirrorCodec::readStatus));
  }

  private static MirrorStatus readStatus(MirrorStatusProto from) {
    return new MirrorStatus(
        from.getPath(),
        from.getSource(),
        PHASE.read(from.getPhase()),
        MirrorStepCodec.readProgress(from.getProgress()),
        from.getHeartbeatMillis(),
        from.getCurrentMillis(),
        from.getSkippedBytes(),
        from.getSkippedEntries(),
        from.getProblem(),
        from.hasSilentMillis() ? from.getSilentMillis() : MirrorStatus.UNKNOWN,
        from.hasDetails() ? read(from.getDetails()) : MirrorStatus.Details.NONE);
  }

  private static MirrorDetailsProto write(MirrorStatus.Details details) {
    MirrorDetailsProto.Builder to =
        MirrorDetailsProto.newBuilder()
            .setId(details.id())
            .setStage(STAGE.write(details.stage()))
            .setSourceMirror(details.sourceMirror())
            .setDiverged(details.diverged())
            .setLate(details.late())
            .addAllIncomplete(details.incomplete())
            .setWarning(details.warning());
    SourceCluster cluster = details.cluster();
    return (cluster == null ? to : to.setCluster(SwitchStepCodec.write(cluster))).build();
  }

  private static MirrorStatus.Details read(MirrorDetailsProto from) {
    return new MirrorStatus.Details(
        from.getId(),
        from.hasCluster() ? SwitchStepCodec.read(from.getCluster()) : null,
        STAGE.read(from.getStage()),
        from.getSourceMirror(),
        from.getDiverged(),
        from.getLate(),
        from.getIncompleteList(),
        from.getWarning());
  }

  static CopiesReply write(MasterReply.Copies reply) {
    CopiesReply.Builder to = CopiesReply.newBuilder();
    for (MirrorCopy each : reply.copies()) {
      MirrorCopy.State state = each.state();
      CopiesReply.Copy.Builder copy =
          to.addCopiesBuilder()
              .setSource(each.source().value())
              .setFile(FileCodec.write(each.file()))
              .setTruncations(each.truncations())
              .setSettledChunk(each.settledChunk())
              .setRemoved(each.removed())
              .setLate(state.late())
              .setHeld(state.held())
              .setOwnTruncations(state.ownTruncations())
              .setOwnLastChunk(state.ownLastChunk());
      if (state.reusableFrom() >= 0) {
        copy.setReusableFrom(state.reusableFrom());
      }
    }
    return to.build();
  }

  static MasterReply.Copies read(CopiesReply from) {
    return new MasterReply.Copies(
        FieldChecks.list(
            0,
            Limits.PAGE_MAX,
            "copies",
            from.getCopiesList(),
            each ->
                new MirrorCopy(
                    new FileId(each.getSource()),
                    FileCodec.read(each.getFile()),
                    each.getTruncations(),
                    each.getSettledChunk(),
                    each.getRemoved(),
                    new MirrorCopy.State(
                        each.getLate(),
                        each.getHeld(),
                        each.hasReusableFrom() ? each.getReusableFrom() : -1,
                        each.getOwnTruncations(),
                        each.getOwnLastChunk()))));
  }

  static CommitsReply write(MasterReply.Commits reply) {
    return CommitsReply.newBuilder()
        .addAllCommits(MirrorStepCodec.writeNames(reply.commits()))
        .setNext(reply.next())
        .build();
  }

  static MasterReply.Commits read(CommitsReply from) {
    return new MasterReply.Commits(
        MirrorStepCodec.readNames(from.getCommitsList()), from.getNext());
  }
}
