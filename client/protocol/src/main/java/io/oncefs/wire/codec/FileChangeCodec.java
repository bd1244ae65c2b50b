package io.oncefs.wire.codec;

import com.google.common.collect.Maps;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
import io.oncefs.protocol.FileChange.CreateWithMode;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.FileChange.ReplaceIf;
import io.oncefs.protocol.FileChange.SetAttributes;
import io.oncefs.protocol.FileChange.SetModified;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetReplication;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.FileChange.UpdateAttributes;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.Permission;
import io.oncefs.wire.proto.ConcatProto;
import io.oncefs.wire.proto.ConditionProto;
import io.oncefs.wire.proto.CreateWithAttributesProto;
import io.oncefs.wire.proto.CreateWithModeProto;
import io.oncefs.wire.proto.DeleteIfProto;
import io.oncefs.wire.proto.FileChangeRequest;
import io.oncefs.wire.proto.FileChangeRequest.ChangeCase;
import io.oncefs.wire.proto.PutFileProto;
import io.oncefs.wire.proto.ReplaceIfProto;
import io.oncefs.wire.proto.RequestIdProto;
import io.oncefs.wire.proto.SetAttributesProto;
import io.oncefs.wire.proto.SetPolicyProto;
import io.oncefs.wire.proto.SetQuotaProto;
import io.oncefs.wire.proto.SetRetentionProto;
import io.oncefs.wire.proto.UpdateAttributesProto;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts {@link FileChange}s to and from Protobuf. Each change has one row in the codec table.
 */
final class FileChangeCodec {
  private interface Reader<C> {
    C read(RequestId request, String path, FileChangeRequest from);
  }

  private record Codec<C extends FileChange>(
      Class<C> type,
      ChangeCase kind,
      BiConsumer<C, FileChangeRequest.Builder> write,
      Reader<C> reader) {
    void writeAny(FileChange change, FileChangeRequest.Builder to) {
      write.accept(type.cast(change), to);
    }
  }

  private static final List<Codec<?>> CODECS =
      List.of(
          new Codec<>(
              Truncate.class,
              ChangeCase.TRUNCATE_TO,
              (change, to) -> to.setTruncateTo(change.length()),
              (request, path, from) -> new Truncate(request, path, from.getTruncateTo())),
          new Codec<>(
              Trim.class,
              ChangeCase.TRIM_TO,
              (change, to) ->
                  to.setTrimTo(change.offset()).setTrimAfterCommit(change.afterCommit()),
              (request, path, from) ->
                  new Trim(request, path, from.getTrimTo(), from.getTrimAfterCommit())),
          new Codec<>(
              Concat.class,
              ChangeCase.CONCAT,
              (change, to) ->
                  to.setConcat(
                      ConcatProto.newBuilder()
                          .addAllSources(change.sources())
                          .setFinish(change.finish())),
              (request, path, from) ->
                  new Concat(
                      request,
                      path,
                      FieldChecks.list(
                          0,
                          Limits.CONCAT_SOURCES_MAX,
                          "sources",
                          from.getConcat().getSourcesList(),
                          FieldChecks::path),
                      from.getConcat().getFinish())),
          new Codec<>(
              Clone.class,
              ChangeCase.CLONE_OF,
              (change, to) -> to.setCloneOf(change.source()),
              (request, path, from) ->
                  new Clone(request, path, FieldChecks.path(from.getCloneOf()))),
          new Codec<>(
              CreateSnapshot.class,
              ChangeCase.SNAPSHOT_OF,
              (change, to) -> to.setSnapshotOf(change.source()),
              (request, path, from) ->
                  new CreateSnapshot(request, path, FieldChecks.path(from.getSnapshotOf()))),
          new Codec<>(
              DeleteSnapshot.class,
              ChangeCase.DELETE_SNAPSHOT,
              (change, to) -> to.setDeleteSnapshot(true),
              (request, path, from) -> new DeleteSnapshot(request, path)),
          new Codec<>(
              CreateWithAttributes.class,
              ChangeCase.CREATE,
              (change, to) ->
                  to.setCreate(
                      CreateWithAttributesProto.newBuilder()
                          .setOptions(FileCodec.write(change.options()))
                          .setParents(change.parents())
                          .addAllAttributes(PropertiesCodec.write(change.attributes()))),
              (request, path, from) ->
                  new CreateWithAttributes(
                      request,
                      path,
                      FileCodec.read(from.getCreate().getOptions()),
                      from.getCreate().getParents(),
                      PropertiesCodec.read(from.getCreate().getAttributesList()))),
          new Codec<>(
              PutFile.class,
              ChangeCase.PUT,
              (change, to) -> to.setPut(write(change)),
              (request, path, from) -> read(request, path, from.getPut())),
          new Codec<>(
              SetAttributes.class,
              ChangeCase.SET_ATTRIBUTES,
              (change, to) ->
                  to.setSetAttributes(
                      SetAttributesProto.newBuilder()
                          .addAllSet(PropertiesCodec.write(change.set()))
                          .addAllRemove(change.remove())),
              (request, path, from) ->
                  new SetAttributes(
                      request,
                      path,
                      PropertiesCodec.read(from.getSetAttributes().getSetList()),
                      from.getSetAttributes().getRemoveList())),
          new Codec<>(
              CreateWithMode.class,
              ChangeCase.CREATE_WITH_MODE,
              (change, to) -> to.setCreateWithMode(write(change)),
              (request, path, from) -> read(request, path, from.getCreateWithMode())),
          new Codec<>(
              UpdateAttributes.class,
              ChangeCase.UPDATE_ATTRIBUTES,
              (change, to) -> to.setUpdateAttributes(write(change)),
              (request, path, from) -> read(request, path, from.getUpdateAttributes())),
          new Codec<>(
              SetModified.class,
              ChangeCase.SET_MODIFIED_MILLIS,
              (change, to) -> to.setSetModifiedMillis(change.millis()),
              (request, path, from) -> new SetModified(request, path, from.getSetModifiedMillis())),
          new Codec<>(
              SetReplication.class,
              ChangeCase.SET_REPLICATION,
              (change, to) ->
                  to.setSetReplication(
                      FileCodec.write(
                          new FileOptions(change.replication(), change.minimumReplicas(), 0))),
              (request, path, from) ->
                  new SetReplication(
                      request,
                      path,
                      from.getSetReplication().getReplication(),
                      from.getSetReplication().getMinimumReplicas())),
          new Codec<>(
              SetRetention.class,
              ChangeCase.SET_RETENTION,
              (change, to) -> to.setSetRetention(write(change.retention())),
              (request, path, from) ->
                  new SetRetention(request, path, read(from.getSetRetention()))),
          new Codec<>(
              FileChange.SetPolicy.class,
              ChangeCase.SET_POLICY,
              FileChangeCodec::writePolicy,
              (request, path, from) ->
                  new FileChange.SetPolicy(request, path, read(from.getSetPolicy()))),
          new Codec<>(
              FileChange.SetFeed.class,
              ChangeCase.SET_FEED,
              (change, to) -> to.setSetFeed(write(change.retention())),
              (request, path, from) ->
                  new FileChange.SetFeed(request, path, read(from.getSetFeed()))),
          new Codec<>(
              FileChange.ChangeLock.class,
              ChangeCase.CHANGE_LOCK,
              (change, to) -> to.setChangeLock(LockCodec.write(change)),
              (request, path, from) -> LockCodec.read(request, path, from.getChangeLock())),
          new Codec<>(
              SetQuota.class,
              ChangeCase.SET_QUOTA,
              (change, to) -> to.setSetQuota(write(change.quota())),
              (request, path, from) -> new SetQuota(request, path, read(from.getSetQuota()))),
          new Codec<>(
              FileChange.SetPermission.class,
              ChangeCase.SET_PERMISSION,
              (change, to) ->
                  to.setSetPermission(
                      SecurityCodec.write(
                          new Permission(change.owner(), change.group(), change.mode()))),
              (request, path, from) -> {
                Permission wanted = SecurityCodec.read(from.getSetPermission());
                return new FileChange.SetPermission(
                    request, path, wanted.owner(), wanted.group(), wanted.mode());
              }),
          new Codec<>(
              DeleteIf.class,
              ChangeCase.DELETE_IF,
              (change, to) ->
                  to.setDeleteIf(
                      DeleteIfProto.newBuilder()
                          .setRecursive(change.recursive())
                          .setCondition(write(change.condition()))),
              (request, path, from) ->
                  new DeleteIf(
                      request,
                      path,
                      from.getDeleteIf().getRecursive(),
                      read(from.getDeleteIf().getCondition()))),
          new Codec<>(
              ReplaceIf.class,
              ChangeCase.REPLACE_IF,
              (change, to) ->
                  to.setReplaceIf(
                      ReplaceIfProto.newBuilder()
                          .setSource(change.source())
                          .setCondition(write(change.condition()))),
              (request, path, from) ->
                  new ReplaceIf(
                      request,
                      path,
                      FieldChecks.path(from.getReplaceIf().getSource()),
                      read(from.getReplaceIf().getCondition()))));

  private static final Map<Class<?>, Codec<?>> BY_TYPE = Maps.uniqueIndex(CODECS, Codec::type);
  private static final Map<ChangeCase, Codec<?>> BY_CASE = Maps.uniqueIndex(CODECS, Codec::kind);

  private FileChangeCodec() {}

  static FileChangeRequest write(RequestIdProto request, FileChange change) {
    FileChangeRequest.Builder to =
        FileChangeRequest.newBuilder().setRequest(request).setPath(change.path());
    Objects.requireNonNull(BY_TYPE.get(change.getClass())).writeAny(change, to);
    return to.build();
  }

  static FileChange read(RequestId request, FileChangeRequest from) {
    if (from.hasSetEncodingPolicy()) {
      return new FileChange.SetPolicy(
          request, FieldChecks.path(from.getPath()), read(from.getSetEncodingPolicy()));
    }
    Codec<?> codec = BY_CASE.get(from.getChangeCase());
    if (codec == null) {
      throw new IllegalArgumentException("the change is missing or newer than this process");
    }
    return codec.reader().read(request, FieldChecks.path(from.getPath()), from);
  }

  private static PutFileProto write(PutFile put) {
    PutFileProto.Builder to =
        PutFileProto.newBuilder()
            .setOverwrite(put.overwrite())
            .setContent(ByteStrings.write(put.content()))
            .setCrc32C(put.crc32c())
            .setUmask(put.umask());
    to.getFileBuilder()
        .setOptions(FileCodec.write(put.options()))
        .setParents(put.parents())
        .addAllAttributes(PropertiesCodec.write(put.attributes()));
    Attribute attribute = put.contentAttribute();
    if (attribute != null) {
      to.setContentAttribute(PropertiesCodec.write(List.of(attribute)).get(0));
    }
    Condition condition = put.condition();
    return (condition == null ? to : to.setCondition(write(condition))).build();
  }

  private static PutFile read(RequestId request, String path, PutFileProto from) {
    FieldChecks.within(
        0, Limits.SMALL_FILE_BYTES_MAX, "bytes of put.content", from.getContent().size());
    return new PutFile(
        request,
        path,
        FileCodec.read(from.getFile().getOptions()),
        from.getFile().getParents(),
        PropertiesCodec.read(from.getFile().getAttributesList()),
        from.hasContentAttribute()
            ? PropertiesCodec.read(List.of(from.getContentAttribute())).get(0)
            : null,
        from.getOverwrite(),
        from.hasCondition() ? read(from.getCondition()) : null,
        ByteStrings.read(from.getContent()),
        from.getCrc32C(),
        FieldChecks.within(0, Permission.UMASK_MAX, "put.umask", from.getUmask()));
  }

  private static CreateWithModeProto write(CreateWithMode create) {
    CreateWithModeProto.Builder to =
        CreateWithModeProto.newBuilder().setDirectory(create.directory()).setMode(create.mode());
    to.getEntryBuilder()
        .setOptions(FileCodec.write(create.options()))
        .setParents(create.parents())
        .addAllAttributes(PropertiesCodec.write(create.attributes()));
    return to.build();
  }

  private static CreateWithMode read(RequestId request, String path, CreateWithModeProto from) {
    return new CreateWithMode(
        request,
        path,
        from.getDirectory(),
        FileCodec.read(from.getEntry().getOptions()),
        from.getEntry().getParents(),
        PropertiesCodec.read(from.getEntry().getAttributesList()),
        from.getMode());
  }

  private static UpdateAttributesProto write(UpdateAttributes update) {
    UpdateAttributesProto.Builder to =
        UpdateAttributesProto.newBuilder()
            .setRemovePrefix(update.removePrefix())
            .setTouch(update.touch());
    to.getAttributesBuilder()
        .addAllSet(PropertiesCodec.write(update.set()))
        .addAllRemove(update.remove());
    Attribute attribute = update.contentAttribute();
    if (attribute != null) {
      to.setContentAttribute(PropertiesCodec.write(List.of(attribute)).get(0));
    }
    Condition condition = update.condition();
    return (condition == null ? to : to.setCondition(write(condition))).build();
  }

  private static UpdateAttributes read(RequestId request, String path, UpdateAttributesProto from) {
    return new UpdateAttributes(
        request,
        path,
        PropertiesCodec.read(from.getAttributes().getSetList()),
        from.getAttributes().getRemoveList(),
        from.getRemovePrefix(),
        from.getTouch(),
        from.hasContentAttribute()
            ? PropertiesCodec.read(List.of(from.getContentAttribute())).get(0)
            : null,
        from.hasCondition() ? read(from.getCondition()) : null);
  }

  private static SetRetentionProto write(@Nullable Retention retention) {
    SetRetentionProto.Builder to = SetRetentionProto.newBuilder();
    return (retention == null ? to : to.setRetention(PropertiesCodec.write(retention))).build();
  }

  private static @Nullable Retention read(SetRetentionProto from) {
    return from.hasRetention() ? PropertiesCodec.read(from.getRetention()) : null;
  }

  private static void writePolicy(FileChange.SetPolicy change, FileChangeRequest.Builder to) {
    Policy policy = change.policy();
    if (policy == null || policy.isPlain()) {
      to.setSetPolicy(write(policy));
    } else {
      to.setSetEncodingPolicy(write(policy));
    }
  }

  private static SetPolicyProto write(@Nullable Policy policy) {
    SetPolicyProto.Builder to = SetPolicyProto.newBuilder().setMayRemoveKey(true);
    return (policy == null ? to : to.setPolicy(PropertiesCodec.write(policy))).build();
  }

  private static @Nullable Policy read(SetPolicyProto from) {
    return from.hasPolicy() ? PropertiesCodec.read(from.getPolicy()) : null;
  }

  private static SetQuotaProto write(@Nullable Quota quota) {
    SetQuotaProto.Builder to = SetQuotaProto.newBuilder();
    return (quota == null ? to : to.setQuota(PropertiesCodec.write(quota.names(), quota.bytes())))
        .build();
  }

  private static @Nullable Quota read(SetQuotaProto from) {
    return from.hasQuota()
        ? new Quota(from.getQuota().getNames(), from.getQuota().getBytes())
        : null;
  }

  private static ConditionProto write(Condition condition) {
    return ConditionProto.newBuilder()
        .setFile(condition.file().value())
        .setLength(condition.length())
        .build();
  }

  private static Condition read(ConditionProto from) {
    return new Condition(
        new FileId(from.getFile()),
        FieldChecks.atLeast(Condition.ANY_LENGTH, "the expected length", from.getLength()));
  }
}
