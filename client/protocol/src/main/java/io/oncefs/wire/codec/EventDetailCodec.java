package io.oncefs.wire.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.User;
import io.oncefs.wire.proto.CopyOfProto;
import io.oncefs.wire.proto.EntryExtrasProto;
import io.oncefs.wire.proto.EntryStateProto;
import io.oncefs.wire.proto.EventDetailProto;
import io.oncefs.wire.proto.NamedCommitProto;
import java.util.Optional;

/** Converts the details of events to and from Protobuf. The masters store them in this form too. */
public final class EventDetailCodec {
  private EventDetailCodec() {}

  public static ByteString encode(FeedEvent.Detail detail) {
    return write(detail).toByteString();
  }

  /**
   * Decodes what {@link #encode} returned.
   *
   * @throws IllegalArgumentException if the bytes are something else
   */
  public static FeedEvent.Detail decode(ByteString bytes) {
    try {
      return read(EventDetailProto.parseFrom(bytes));
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("the details of an event are malformed", malformed);
    }
  }

  static EventDetailProto write(FeedEvent.Detail detail) {
    EventDetailProto.Builder to =
        EventDetailProto.newBuilder()
            .setTruncations(detail.truncations())
            .addAllMirrored(MirrorStepCodec.writeNames(detail.mirrored()));
    NamedCommit commit = detail.commit();
    if (commit != null) {
      to.setCommit(write(commit));
    }
    EntryState state = detail.state();
    return (state == null ? to : to.setState(write(state))).build();
  }

  static FeedEvent.Detail read(EventDetailProto from) {
    return new FeedEvent.Detail(
        from.getTruncations(),
        from.hasCommit() ? read(from.getCommit()) : null,
        from.hasState() ? read(from.getState()) : null,
        MirrorStepCodec.readNames(from.getMirroredList()));
  }

  static NamedCommitProto write(NamedCommit commit) {
    return NamedCommitProto.newBuilder()
        .setName(commit.name())
        .setSequence(commit.sequence())
        .addAllAborted(commit.aborted())
        .setOwner(commit.owner())
        .setFirst(commit.first())
        .addAllFiles(commit.files().stream().map(FileId::value).toList())
        .build();
  }

  static NamedCommit read(NamedCommitProto from) {
    return new NamedCommit(
        TransactionCodec.name(from.getName()),
        from.getSequence(),
        FieldChecks.list(
            0,
            NamedCommit.ABORTED_MAX,
            "aborted sequences",
            from.getAbortedList(),
            sequence -> sequence),
        FieldChecks.text(Limits.TEXT_BYTES_MAX, "owner of a name", from.getOwner()),
        from.getFirst(),
        FieldChecks.list(
            0,
            Limits.TRANSACTION_PARTS_MAX,
            "files of a commit",
            from.getFilesList(),
            FileId::new));
  }

  static EntryStateProto write(EntryState state) {
    EntryStateProto.Builder to =
        EntryStateProto.newBuilder()
            .setReplication(state.options().replication())
            .setMinimumReplicas(state.options().minimumReplicas())
            .setChunkBytes(state.options().chunkBytes())
            .setPermission(SecurityCodec.write(state.permission()))
            .addAllAttributes(PropertiesCodec.write(state.attributes()));
    Retention retention = state.retention();
    if (retention != null) {
      to.setRetention(PropertiesCodec.write(retention));
    }
    EntryState.Extras extras = state.extras();
    if (extras != null) {
      to.setExtras(write(extras));
    }
    User user = state.retentionUser();
    return (user == null
            ? to
            : to.setRetentionUser(user.name()).addAllRetentionGroups(user.groups()))
        .build();
  }

  static EntryState read(EntryStateProto from) {
    return new EntryState(
        new FileOptions(from.getReplication(), from.getMinimumReplicas(), from.getChunkBytes()),
        SecurityCodec.read(from.getPermission()),
        PropertiesCodec.read(from.getAttributesList()),
        from.hasRetention() ? PropertiesCodec.read(from.getRetention()) : null,
        from.getRetentionUser().isEmpty()
            ? null
            : new User(from.getRetentionUser(), from.getRetentionGroupsList(), false, false),
        from.hasExtras() ? read(from.getExtras()) : null);
  }

  private static EntryExtrasProto write(EntryState.Extras extras) {
    EntryExtrasProto.Builder to = EntryExtrasProto.newBuilder();
    Optional.ofNullable(extras.quota())
        .ifPresent(quota -> to.setQuota(PropertiesCodec.write(quota.names(), quota.bytes())));
    Optional.ofNullable(extras.policy()).map(PropertiesCodec::write).ifPresent(to::setPolicy);
    Optional.ofNullable(extras.copyOf()).map(EventDetailCodec::write).ifPresent(to::setCopyOf);
    EntryState.InSnapshot snapshot = extras.snapshot();
    if (snapshot != null) {
      EntryExtrasProto.InSnapshot.Builder entry =
          to.getSnapshotBuilder()
              .setSource(snapshot.source())
              .setCreatedMillis(snapshot.createdMillis());
      Optional.ofNullable(snapshot.saved()).map(PropertiesCodec::write).ifPresent(entry::setSaved);
      Optional.ofNullable(snapshot.keyPolicy())
          .map(PropertiesCodec::write)
          .ifPresent(entry::setKeyPolicy);
    }
    return to.build();
  }

  private static EntryState.Extras read(EntryExtrasProto from) {
    EntryExtrasProto.InSnapshot entry = from.getSnapshot();
    return new EntryState.Extras(
        from.hasQuota()
            ? new FileProperties.Quota(from.getQuota().getNames(), from.getQuota().getBytes())
            : null,
        from.hasPolicy() ? PropertiesCodec.read(from.getPolicy()) : null,
        from.hasSnapshot()
            ? new EntryState.InSnapshot(
                entry.hasSaved() ? PropertiesCodec.read(entry.getSaved()) : null,
                entry.getSource(),
                entry.getCreatedMillis(),
                entry.hasKeyPolicy() ? PropertiesCodec.read(entry.getKeyPolicy()) : null)
            : null,
        from.hasCopyOf() ? read(from.getCopyOf()) : null);
  }

  static CopyOfProto write(EntryState.CopyOf copyOf) {
    return CopyOfProto.newBuilder()
        .setMirror(copyOf.mirror())
        .setSource(copyOf.source().value())
        .build();
  }

  static EntryState.CopyOf read(CopyOfProto from) {
    return new EntryState.CopyOf(from.getMirror(), new FileId(from.getSource()));
  }
}
