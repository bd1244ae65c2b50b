package io.oncefs.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.grpc.Metadata;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.wire.codec.MasterRequestCodec;
import io.oncefs.wire.codec.OutdatedClients;
import io.oncefs.wire.proto.MasterCall;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutdatedClientsTest {
  private static final MasterCall IDENTIFY =
      MasterRequestCodec.write(1, new MasterRequest.Identify(), List.of());

  private static Failed refusal(Metadata headers, MasterCall call) {
    return OutdatedClients.refusal(VersionHeader.levelIn(headers), call);
  }

  @Test
  void aCallerStatesItsNewestLevel() {
    Metadata headers = new Metadata();
    VersionHeader.addTo(headers);

    assertEquals(FeatureLevel.LATEST.number(), VersionHeader.levelIn(headers));
    assertNull(refusal(headers, IDENTIFY));
  }

  @Test
  void aCallerWithoutTheHeaderIsServedAsThePreviousRelease() {
    assertNull(refusal(new Metadata(), IDENTIFY));
  }

  @Test
  void aCallerBelowTheFloorIsToldToUpgrade() {
    for (String each : List.of(String.valueOf(FeatureLevel.FLOOR.number() - 1), "new", "")) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("oncefs-level", Metadata.ASCII_STRING_MARSHALLER), each);

      assertEquals(Failed.Code.UPGRADE_REQUIRED, refusal(headers, IDENTIFY).code(), each);
    }
  }

  @Test
  void theCallsThatOnlyEarlyClientsSendAreRefused() {
    MasterCall.Builder listing = MasterCall.newBuilder();
    listing.getListChunksBuilder().setFile(2);
    MasterCall.Builder policy = MasterCall.newBuilder();
    policy.getFileChangeBuilder().getSetPolicyBuilder();
    MasterCall.Builder mirror = MasterCall.newBuilder();
    mirror.getMirrorChangeBuilder().addStepsBuilder().getAttachBuilder().setHolder(1);

    for (MasterCall.Builder each : List.of(listing, policy, mirror)) {
      assertNotNull(refusal(new Metadata(), each.build()), each.toString());
    }
  }
}
