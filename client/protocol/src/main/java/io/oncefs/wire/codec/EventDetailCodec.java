package io.oncefs.wire.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.User;
import io.oncefs.wire.proto.EntryStateProto;
import io.oncefs.wire.proto.EventDetailProto;
import io.oncefs.wire.proto.NamedCommitProto;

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
            sequence -> sequence));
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
            : new User(from.getRetentionUser(), from.getRetentionGroupsList(), false, false));
  }
}
