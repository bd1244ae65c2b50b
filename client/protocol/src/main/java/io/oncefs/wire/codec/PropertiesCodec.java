package io.oncefs.wire.codec;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.security.Permission;
import io.oncefs.wire.proto.AttributeProto;
import io.oncefs.wire.proto.FilePropertiesProto;
import io.oncefs.wire.proto.NamesAndBytesProto;
import io.oncefs.wire.proto.PolicyProto;
import io.oncefs.wire.proto.PropertiesReply;
import io.oncefs.wire.proto.RetentionProto;
import io.oncefs.wire.proto.SavedPropertiesProto;
import io.oncefs.wire.proto.SnapshotProto;
import io.oncefs.wire.proto.SnapshotsReply;
import java.util.List;

/** Converts the properties of files, and lists of snapshots, to and from Protobuf. */
final class PropertiesCodec {
  private PropertiesCodec() {}

  static List<AttributeProto> write(List<Attribute> attributes) {
    return attributes.stream()
        .map(each ->
            AttributeProto.newBuilder()
                .setName(each.name())
                .setValue(ByteStrings.write(each.value()))
                .build())
        .toList();
  }

  static List<Attribute> read(List<AttributeProto> from) {
    return from.stream()
        .map(each -> new Attribute(each.getName(), ByteStrings.read(each.getValue())))
        .toList();
  }

  static RetentionProto write(Retention retention) {
    return RetentionProto.newBuilder()
        .setMaxAgeMillis(retention.maxAgeMillis())
        .setMaxBytes(retention.maxBytes())
        .setDeletesEmptied(retention.deletesEmptied())
        .build();
  }

  static Retention read(RetentionProto from) {
    return new Retention(from.getMaxAgeMillis(), from.getMaxBytes(), from.getDeletesEmptied());
  }

  static PolicyProto write(Policy policy) {
    return PolicyProto.newBuilder()
        .setTier(policy.tier())
        .setAfterMillis(policy.afterMillis())
        .setCompress(policy.compress())
        .setKey(policy.key())
        .build();
  }

  static Policy read(PolicyProto from) {
    return new Policy(
        TierCodec.text("name", from.getTier()),
        from.getAfterMillis(),
        from.getCompress(),
        TierCodec.text("key", from.getKey()));
  }

  static NamesAndBytesProto write(long names, long bytes) {
    return NamesAndBytesProto.newBuilder().setNames(names).setBytes(bytes).build();
  }

  static PropertiesReply write(MasterReply.Properties reply) {
    FileProperties properties = reply.properties();
    FilePropertiesProto.Builder to =
        FilePropertiesProto.newBuilder()
            .addAllAttributes(write(properties.attributes()))
            .setRetentionPath(properties.retentionPath());
    Retention retention = properties.retention();
    if (retention != null) {
      to.setRetention(write(retention));
    }
    Quota quota = properties.quota();
    if (quota != null) {
      to.setQuota(write(quota.names(), quota.bytes()));
    }
    Usage usage = properties.usage();
    if (usage != null) {
      to.setUsage(write(usage.names(), usage.bytes()));
    }
    Saved saved = properties.saved();
    if (saved != null) {
      to.setSaved(write(saved));
    }
    Policy policy = properties.policy();
    if (policy != null) {
      to.setPolicy(write(policy)).setPolicyPath(properties.policyPath());
    }
    return PropertiesReply.newBuilder()
        .setAwaitsSalvage(reply.awaitsSalvage())
        .setStatus(FileCodec.write(reply.status()))
        .setProperties(to)
        .build();
  }

  static MasterReply.Properties read(PropertiesReply reply) {
    FilePropertiesProto from = reply.getProperties();
    return new MasterReply.Properties(
        FileCodec.read(FieldChecks.present("status", reply.hasStatus(), reply.getStatus())),
        new FileProperties(
            read(from.getAttributesList()),
            from.hasRetention() ? read(from.getRetention()) : null,
            FieldChecks.path(from.getRetentionPath()),
            from.hasQuota()
                ? new Quota(from.getQuota().getNames(), from.getQuota().getBytes())
                : null,
            from.hasUsage()
                ? new Usage(from.getUsage().getNames(), from.getUsage().getBytes())
                : null,
            from.hasSaved() ? read(from.getSaved()) : null,
            from.hasPolicy() ? read(from.getPolicy()) : null,
            FieldChecks.path(from.getPolicyPath())),
        reply.getAwaitsSalvage());
  }

  static SavedPropertiesProto write(Saved saved) {
    SavedPropertiesProto.Builder to =
        SavedPropertiesProto.newBuilder()
            .setFinished(saved.finished())
            .setRetentionUser(saved.retentionUser());
    Retention retention = saved.retention();
    if (retention != null) {
      to.setRetention(write(retention));
    }
    Quota quota = saved.quota();
    if (quota != null) {
      to.setQuota(write(quota.names(), quota.bytes()));
    }
    Permission permission = saved.permission();
    if (permission != null) {
      to.setPermission(SecurityCodec.write(permission));
    }
    Policy policy = saved.policy();
    if (policy != null) {
      to.setPolicy(write(policy));
    }
    return to.build();
  }

  static Saved read(SavedPropertiesProto from) {
    return new Saved(
        from.getFinished(),
        from.hasRetention() ? read(from.getRetention()) : null,
        from.getRetentionUser(),
        from.hasQuota() ? new Quota(from.getQuota().getNames(), from.getQuota().getBytes()) : null,
        from.hasPolicy() ? read(from.getPolicy()) : null,
        from.hasPermission() ? SecurityCodec.read(from.getPermission()) : null);
  }

  static SnapshotsReply write(MasterReply.Snapshots reply) {
    SnapshotsReply.Builder to = SnapshotsReply.newBuilder().setNext(reply.next());
    for (MasterReply.Snapshot each : reply.snapshots()) {
      to.addSnapshots(
          SnapshotProto.newBuilder()
              .setRoot(each.root().value())
              .setPath(each.path())
              .setSource(each.source())
              .setCreatedMillis(each.createdMillis())
              .setComplete(each.complete()));
    }
    return to.build();
  }

  static MasterReply.Snapshots read(SnapshotsReply reply) {
    return new MasterReply.Snapshots(
        FieldChecks.list(
            0,
            Limits.PAGE_MAX,
            "snapshots",
            reply.getSnapshotsList(),
            each ->
                new MasterReply.Snapshot(
                    new FileId(each.getRoot()),
                    FieldChecks.path(each.getPath()),
                    FieldChecks.path(each.getSource()),
                    each.getCreatedMillis(),
                    each.getComplete())),
        FieldChecks.notNegative("snapshots.next", reply.getNext()));
  }
}
