package io.oncefs.wire.codec;

import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.wire.proto.FileChangeRequest;
import io.oncefs.wire.proto.MasterCall;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the calls of clients that are older than the previous release, and that would get a
 * wrong result. The check is not part of decoding, because the masters' log holds such calls too.
 */
public final class OutdatedClients {
  private static final Failed REFUSAL =
      new Failed(
          Failed.Code.UPGRADE_REQUIRED,
          "this client is too old for the masters; upgrade it to their version");

  private OutdatedClients() {}

  /**
   * Returns the refusal of a call, or null if it may be served.
   *
   * @param supportedLevel the number of the newest feature level that the client supports
   */
  public static @Nullable Failed refusal(int supportedLevel, MasterCall call) {
    return supportedLevel < FeatureLevel.FLOOR.number() || lacksRequiredField(call)
        ? REFUSAL
        : null;
  }

  /** Clients up to version 0.5.0 do not state their level, so only a missing field shows it. */
  private static boolean lacksRequiredField(MasterCall call) {
    return switch (call.getRequestCase()) {
      // It would read the bytes of a shared or cut chunk at the wrong offsets.
      case LIST_CHUNKS -> !call.getListChunks().getExtents();
      case FILE_CHANGE -> mayDropKey(call.getFileChange());
      // Its copies would lack quotas, policies and revisions.
      case MIRROR_CHANGE ->
          call.getMirrorChange().getStepsList().stream()
              .anyMatch(step -> step.hasAttach() && !step.getAttach().hasCluster());
      default -> false;
    };
  }

  /** A client that knows no keys would have encrypted chunks uploaded in clear text. */
  private static boolean mayDropKey(FileChangeRequest change) {
    return change.hasSetPolicy() && !change.getSetPolicy().getMayRemoveKey();
  }
}
