package io.oncefs.wire;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.FragmentLocation;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierStatus;
import io.oncefs.protocol.tier.TierUpload;
import java.util.Collections;
import java.util.List;

/** Sample messages about tiers and images. */
final class SampleTierMessages {
  private static final RequestId ID = new RequestId(new Id128(1, 2), 3);
  private static final Tier TIER =
      new Tier("archive", "https://[::1]:9000", "eu-west-1", "bucket", "a/b/", 1 << 20);
  private static final ImageId IMAGE = new ImageId(new ChunkId(Long.MAX_VALUE), 7);
  private static final Position END = new Position(9, 1_000, new Digest(-1));
  private static final ImageLocation LOCATION =
      new ImageLocation(TIER, IMAGE, END, 2_000, List.of(), ImageEncoding.PLAIN);
  private static final FileProperties.Policy POLICY =
      new FileProperties.Policy("archive", 86_400_000);

  private static final ReplicaLocation HOLDER =
      new ReplicaLocation(new StoreId(new Id128(4, 5)), new Generation(6), "here:7");
  private static final ImageLocation STRIPE =
      new ImageLocation(
          Tier.of(new ErasureCode(3, 2), 9),
          IMAGE,
          END,
          2_000,
          Collections.nCopies(5, new FragmentLocation(END, List.of(HOLDER))),
          ImageEncoding.PLAIN);
  private static final KeyVersion KEY = new KeyVersion("logs", 3);
  private static final ImageEncoding ENCODING = ImageEncoding.of(true, KEY);
  private static final Fragment FRAGMENT = STRIPE.withEncoding(ENCODING).fragment(4);

  private SampleTierMessages() {}

  static List<ChunkRequest> tasks() {
    return List.of(
        new ChunkRequest.ProbeTier(TIER),
        new ChunkRequest.ListImages(TIER, IMAGE.name(), 500),
        new ChunkRequest.UploadImage(TIER, IMAGE, END, ENCODING),
        new ChunkRequest.DescribeImage(LOCATION.withEncoding(ImageEncoding.UNKNOWN)),
        new ChunkRequest.ProbeKey(KEY, "wrapped", true),
        new ChunkRequest.VerifyImage(LOCATION),
        new ChunkRequest.RecallImage(LOCATION),
        new ChunkRequest.EncodeImage(STRIPE),
        new ChunkRequest.VerifyStripe(STRIPE),
        new ChunkRequest.RecoverStripe(STRIPE),
        new ChunkRequest.StoreFragment(
            FRAGMENT.id(), FRAGMENT.frame(Position.ZERO, Slice.of(new byte[3]), HOLDER), true),
        new ChunkRequest.InspectBucket(TIER),
        new ChunkRequest.RecordLocation(new TierUpload(TIER, 7)),
        new ChunkRequest.ListTierCredentials(),
        new ChunkRequest.Prefetch(new ChunkId(5), 1L << 30, 8 << 20),
        new ChunkRequest.DeleteImages(TIER, List.of(IMAGE), true));
  }

  static List<ChunkReply> results() {
    return List.of(
        new ChunkReply.Images(
            List.of(new ChunkReply.StoredImage(IMAGE, 2_000)), IMAGE.name(), "locked"),
        new ChunkReply.Texts(List.of("archive", ""), List.of()),
        new ChunkReply.Texts(List.of("archive"), List.of(new TierUpload(TIER, 7))),
        new ChunkReply.Stripe(STRIPE),
        new ChunkReply.Encoding(ENCODING),
        new ChunkReply.Replicas(
            List.of(
                new ChunkReply.ReplicaSummary(
                    FRAGMENT.id(), ChunkReply.ReplicaState.SEALED, END, true, FRAGMENT)),
            true));
  }

  static List<MasterRequest> requests() {
    return List.of(
        new TierChange.SetTier(ID, TIER),
        new TierChange.ConfirmRestore(ID, false, false),
        new TierChange.ConfirmRestore(ID, true, true),
        new TierChange.RemoveTier(ID, "archive", true),
        new FileChange.SetPolicy(ID, "/logs", POLICY),
        new FileChange.SetPolicy(ID, "/logs", null),
        new FileChange.SetPolicy(ID, "/logs", new FileProperties.Policy("3+2", 1, true, "logs")),
        new TierChange.ChangeKey(ID, TierChange.ChangeKey.Action.ACTIVATE, KEY, "wrapped"),
        new MasterRequest.LocateImage(IMAGE.chunk()),
        new MasterRequest.ListTiers());
  }

  static List<MasterReply> replies() {
    ChunkDescription cold =
        new ChunkDescription(IMAGE.chunk(), new FileId(2), 0, 1 << 20, List.of(), null);
    return List.of(
        new MasterReply.Image(LOCATION),
        new MasterReply.Properties(
            SampleFileMessages.TRIMMED,
            new FileProperties(List.of(), null, "", null, null, null, POLICY, "/logs"),
            false),
        MasterReply.Tiers.NONE,
        new MasterReply.Tiers(
            List.of(
                new TierStatus(
                    STRIPE.tier(), 1, 2, 20, 3, 4, 0, "", "", "", List.of(), List.of("logs")),
                new TierStatus(
                    TIER,
                    1,
                    2,
                    1,
                    3,
                    4,
                    5,
                    "an upload timed out",
                    "archived",
                    "locked",
                    List.of("versioned"),
                    List.of())),
            6,
            true,
            List.of("other"),
            List.of(TIER),
            List.of(
                new KeyStatus(
                    KEY,
                    KeyStatus.State.RETIRED,
                    7,
                    "it is missing",
                    KeyStatus.Cause.LOST,
                    "it expires"))),
        new MasterReply.Chunk(
            new ChunkInfo(
                cold,
                END,
                null,
                "archive",
                List.of(),
                new ChunkInfo.Image(99, ENCODING, true),
                List.of())),
        new MasterReply.Chunk(
            new ChunkInfo(cold, END, null, "archive", List.of(), null, List.of())),
        new MasterReply.Chunk(
            new ChunkInfo(
                cold,
                END,
                null,
                "3+2",
                List.of(new ChunkInfo.DataFragment(700, 700, HOLDER)),
                null,
                List.of())),
        new MasterReply.HeartbeatAnswer(
            new Generation(1), null, true, 1, List.of(), IMAGE.chunk(), false, true));
  }
}
