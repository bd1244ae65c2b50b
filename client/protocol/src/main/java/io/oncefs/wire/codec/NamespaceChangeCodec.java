package io.oncefs.wire.codec;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.oncefs.common.Limits;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.MasterRequest.CreateFile;
import io.oncefs.protocol.MasterRequest.Delete;
import io.oncefs.protocol.MasterRequest.Expunge;
import io.oncefs.protocol.MasterRequest.MakeDirectory;
import io.oncefs.protocol.MasterRequest.Rename;
import io.oncefs.protocol.MasterRequest.Touch;
import io.oncefs.protocol.MasterRequest.Undelete;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.SecurityChange;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.wire.proto.CreateFileRequest;
import io.oncefs.wire.proto.DeleteRequest;
import io.oncefs.wire.proto.ExpungeRequest;
import io.oncefs.wire.proto.FileChangeRequest;
import io.oncefs.wire.proto.MakeDirectoryRequest;
import io.oncefs.wire.proto.MasterCall;
import io.oncefs.wire.proto.MasterCall.RequestCase;
import io.oncefs.wire.proto.MirrorChangeRequest;
import io.oncefs.wire.proto.RenameRequest;
import io.oncefs.wire.proto.RequestIdProto;
import io.oncefs.wire.proto.SecurityChangeRequest;
import io.oncefs.wire.proto.TierChangeRequest;
import io.oncefs.wire.proto.TouchRequest;
import io.oncefs.wire.proto.TransactionChangeRequest;
import io.oncefs.wire.proto.UndeleteRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Converts namespace changes to and from Protobuf. Each change has one row in the codec table. */
public final class NamespaceChangeCodec {
  private record Codec<C extends Change>(
      Class<C> type,
      RequestCase kind,
      BiConsumer<C, MasterCall.Builder> write,
      Function<MasterCall, C> read) {
    void writeAny(Change change, MasterCall.Builder call) {
      write.accept(type.cast(change), call);
    }
  }

  private static final List<Codec<?>> CODECS =
      List.of(
          new Codec<>(
              CreateFile.class,
              RequestCase.CREATE_FILE,
              (create, call) ->
                  call.setCreateFile(
                      CreateFileRequest.newBuilder()
                          .setRequest(write(create.request()))
                          .setPath(create.path())
                          .setOptions(FileCodec.write(create.options()))
                          .setParents(create.parents())
                          .setExclusive(create.exclusive())),
              call -> read(call.getCreateFile())),
          new Codec<>(
              MakeDirectory.class,
              RequestCase.MAKE_DIRECTORY,
              (make, call) ->
                  call.setMakeDirectory(
                      MakeDirectoryRequest.newBuilder()
                          .setRequest(write(make.request()))
                          .setPath(make.path())
                          .setParents(make.parents())),
              call -> read(call.getMakeDirectory())),
          new Codec<>(
              Rename.class,
              RequestCase.RENAME,
              (rename, call) ->
                  call.setRename(
                      RenameRequest.newBuilder()
                          .setRequest(write(rename.request()))
                          .setFrom(rename.from())
                          .setTo(rename.to())
                          .setReplace(rename.replace())),
              call -> read(call.getRename())),
          new Codec<>(
              Delete.class,
              RequestCase.DELETE,
              (delete, call) ->
                  call.setDelete(
                      DeleteRequest.newBuilder()
                          .setRequest(write(delete.request()))
                          .setPath(delete.path())
                          .setRecursive(delete.recursive())),
              call -> read(call.getDelete())),
          new Codec<>(
              Undelete.class,
              RequestCase.UNDELETE,
              (undelete, call) ->
                  call.setUndelete(
                      UndeleteRequest.newBuilder()
                          .setRequest(write(undelete.request()))
                          .setPath(undelete.path())
                          .setTo(undelete.to())),
              call -> read(call.getUndelete())),
          new Codec<>(
              Expunge.class,
              RequestCase.EXPUNGE,
              (expunge, call) ->
                  call.setExpunge(
                      ExpungeRequest.newBuilder()
                          .setRequest(write(expunge.request()))
                          .addAllDeletions(expunge.deletions())),
              call -> read(call.getExpunge())),
          new Codec<>(
              Touch.class,
              RequestCase.TOUCH,
              (touch, call) ->
                  call.setTouch(
                      TouchRequest.newBuilder()
                          .setRequest(write(touch.request()))
                          .setPath(touch.path())),
              call -> read(call.getTouch())));

  private static final Map<Class<?>, Codec<?>> BY_TYPE = Maps.uniqueIndex(CODECS, Codec::type);
  private static final Map<RequestCase, Codec<?>> BY_CASE = Maps.uniqueIndex(CODECS, Codec::kind);

  private NamespaceChangeCodec() {}

  static void write(Change change, MasterCall.Builder call) {
    if (change instanceof SecurityChange security) {
      call.setSecurityChange(SecurityCodec.write(write(security.request()), security));
      return;
    }
    if (change instanceof FileChange fileChange) {
      call.setFileChange(FileChangeCodec.write(write(change.request()), fileChange));
    } else if (change instanceof TierChange tierChange) {
      call.setTierChange(TierCodec.write(write(change.request()), tierChange));
    } else if (change instanceof MirrorChange mirror) {
      call.setMirrorChange(MirrorCodec.write(write(change.request()), mirror));
    } else if (change instanceof BeginAndCommit whole) {
      write(whole.begin(), call.setCommit(PartCodec.write(whole)));
    } else if (change instanceof TransactionChange step) {
      call.setTransactionChange(TransactionCodec.write(write(change.request()), step));
    } else {
      Objects.requireNonNull(BY_TYPE.get(change.getClass())).writeAny(change, call);
    }
  }

  /** Reads the change in a call, or throws {@link IllegalArgumentException} if it has none. */
  static Change read(MasterCall call) {
    if (call.hasSecurityChange()) {
      SecurityChangeRequest change = call.getSecurityChange();
      return SecurityCodec.read(read(change.hasRequest(), change.getRequest()), change);
    }
    if (call.hasFileChange()) {
      FileChangeRequest change = call.getFileChange();
      return FileChangeCodec.read(read(change.hasRequest(), change.getRequest()), change);
    }
    if (call.hasTierChange()) {
      TierChangeRequest change = call.getTierChange();
      return TierCodec.read(read(change.hasRequest(), change.getRequest()), change);
    }
    if (call.hasMirrorChange()) {
      MirrorChangeRequest change = call.getMirrorChange();
      return MirrorCodec.read(read(change.hasRequest(), change.getRequest()), change);
    }
    if (call.hasTransactionChange()) {
      TransactionChangeRequest step = call.getTransactionChange();
      return TransactionCodec.read(read(step.hasRequest(), step.getRequest()), step);
    }
    Codec<?> codec = BY_CASE.get(call.getRequestCase());
    if (codec == null) {
      throw new IllegalArgumentException("the request is missing or newer than this process");
    }
    return codec.read().apply(call);
  }

  /** Encodes a change for the masters' log. */
  public static ByteString encode(Change change) {
    MasterCall.Builder call = MasterCall.newBuilder();
    write(change, call);
    return call.build().toByteString();
  }

  /**
   * Decodes what {@link #encode} returned.
   *
   * @throws IllegalArgumentException if this version does not know the change
   */
  public static Change decode(ByteString bytes) throws InvalidProtocolBufferException {
    return read(MasterCall.parseFrom(bytes));
  }

  private static CreateFile read(CreateFileRequest create) {
    return new CreateFile(
        read(create.hasRequest(), create.getRequest()),
        FieldChecks.path(create.getPath()),
        FileCodec.read(create.getOptions()),
        create.getParents(),
        create.getExclusive());
  }

  private static MakeDirectory read(MakeDirectoryRequest make) {
    return new MakeDirectory(
        read(make.hasRequest(), make.getRequest()),
        FieldChecks.path(make.getPath()),
        make.getParents());
  }

  private static Rename read(RenameRequest rename) {
    return new Rename(
        read(rename.hasRequest(), rename.getRequest()),
        FieldChecks.path(rename.getFrom()),
        FieldChecks.path(rename.getTo()),
        rename.getReplace());
  }

  private static Delete read(DeleteRequest delete) {
    return new Delete(
        read(delete.hasRequest(), delete.getRequest()),
        FieldChecks.path(delete.getPath()),
        delete.getRecursive());
  }

  private static Undelete read(UndeleteRequest undelete) {
    return new Undelete(
        read(undelete.hasRequest(), undelete.getRequest()),
        FieldChecks.path(undelete.getPath()),
        FieldChecks.path(undelete.getTo()));
  }

  private static Expunge read(ExpungeRequest expunge) {
    return new Expunge(
        read(expunge.hasRequest(), expunge.getRequest()),
        FieldChecks.list(
            0, Limits.PAGE_MAX, "expunge.deletions", expunge.getDeletionsList(), order -> order));
  }

  private static Touch read(TouchRequest touch) {
    return new Touch(
        read(touch.hasRequest(), touch.getRequest()), FieldChecks.path(touch.getPath()));
  }

  private static RequestIdProto write(RequestId request) {
    return RequestIdProto.newBuilder()
        .setClient(ValueCodec.write(request.client()))
        .setNumber(request.number())
        .build();
  }

  private static RequestId read(boolean present, RequestIdProto message) {
    RequestIdProto request = FieldChecks.present("request id", present, message);
    return new RequestId(
        ValueCodec.readId("request.client", request.hasClient(), request.getClient()),
        FieldChecks.notNegative("request.number", request.getNumber()));
  }
}
