package io.oncefs.wire.codec;

import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange.ChangeKey;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.wire.proto.ChangeKeyProto;
import io.oncefs.wire.proto.ImageEncodingProto;
import io.oncefs.wire.proto.KeyStatusProto;
import io.oncefs.wire.proto.KeyVersionProto;
import io.oncefs.wire.proto.ProbeKeyRequest;

/** Converts the encodings of images, and the messages about their keys, to and from Protobuf. */
public final class KeyCodec {
  private KeyCodec() {}

  private static KeyVersionProto write(KeyVersion key) {
    return KeyVersionProto.newBuilder().setName(key.name()).setNumber(key.number()).build();
  }

  private static KeyVersion read(KeyVersionProto from) {
    return new KeyVersion(from.getName(), from.getNumber());
  }

  static String wrapped(String text) {
    return FieldChecks.text(KeyVersion.WRAPPED_BYTES_MAX, "wrapped key", text);
  }

  public static ImageEncodingProto write(ImageEncoding encoding) {
    ImageEncodingProto.Builder to =
        ImageEncodingProto.newBuilder()
            .setUnknown(!encoding.known())
            .setCompressed(encoding.compressed());
    KeyVersion key = encoding.key();
    return (key == null ? to : to.setKey(write(key))).build();
  }

  public static ImageEncoding read(ImageEncodingProto from) {
    return from.getUnknown()
        ? ImageEncoding.UNKNOWN
        : ImageEncoding.of(from.getCompressed(), from.hasKey() ? read(from.getKey()) : null);
  }

  public static ProbeKeyRequest write(ChunkRequest.ProbeKey probe) {
    return ProbeKeyRequest.newBuilder()
        .setKey(write(probe.key()))
        .setCheck(probe.check())
        .setEncrypts(probe.encrypts())
        .setDetailed(true)
        .build();
  }

  public static ChunkRequest.ProbeKey read(ProbeKeyRequest from) {
    return new ChunkRequest.ProbeKey(
        read(from.getKey()), wrapped(from.getCheck()), from.getEncrypts());
  }

  static ChangeKeyProto write(ChangeKey change) {
    return ChangeKeyProto.newBuilder()
        .setAction(ChangeKeyProto.Action.valueOf(change.action().name()))
        .setKey(write(change.key()))
        .setCheck(change.check())
        .build();
  }

  static ChangeKey read(RequestId request, ChangeKeyProto from) {
    return new ChangeKey(
        request,
        ChangeKey.Action.valueOf(from.getAction().name()),
        read(from.getKey()),
        wrapped(from.getCheck()));
  }

  static KeyStatusProto write(KeyStatus status) {
    return KeyStatusProto.newBuilder()
        .setKey(write(status.key()))
        .setState(KeyStatusProto.State.valueOf(status.state().name()))
        .setChunks(status.chunks())
        .setError(FieldChecks.clipped(status.error()))
        .setCause(status.cause().detail())
        .setWarning(FieldChecks.clipped(status.warning()))
        .build();
  }

  static KeyStatus read(KeyStatusProto from) {
    return new KeyStatus(
        read(from.getKey()),
        KeyStatus.State.valueOf(from.getState().name()),
        from.getChunks(),
        FieldChecks.text(Limits.TEXT_BYTES_MAX, "error", from.getError()),
        KeyStatus.Cause.of(from.getCause()).orElse(KeyStatus.Cause.UNKNOWN),
        FieldChecks.text(Limits.TEXT_BYTES_MAX, "warning", from.getWarning()));
  }
}
