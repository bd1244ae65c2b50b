package io.oncefs.wire;

import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.RefusedBatches;
import io.oncefs.common.Slice;
import io.oncefs.common.UserLoad;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.CreateWithAttributes;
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
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.Tally;
import io.oncefs.protocol.security.Permission;
import java.util.List;

/** Samples of the messages about file changes, layouts and properties. */
final class SampleFileMessages {
  private static final RequestId ID = SampleValues.REQUEST;
  private static final List<Attribute> ATTRIBUTES =
      List.of(new Attribute("empty", Slice.EMPTY), new Attribute("\u00e9", SampleValues.WINDOW));
  private static final Revisions REVISIONS =
      new Revisions(List.of(new Revisions.Entry(1, 0), new Revisions.Entry(1L << 50, 5)), true, 0);
  static final FileStatus TRIMMED =
      new FileStatus(
          "/f",
          SampleValues.FILE,
          false,
          9,
          false,
          1,
          2,
          3,
          SampleValues.OPTIONS,
          4,
          Access.FINISHED,
          REVISIONS);

  private SampleFileMessages() {}

  static List<MasterRequest> requests() {
    return List.of(
        new Truncate(ID, "/f", 0),
        new Trim(ID, "/f", Long.MAX_VALUE, 7),
        new Concat(ID, "/f", List.of("/a", "/b"), true),
        new Clone(ID, "/f", "/a"),
        new CreateSnapshot(ID, "/s", "/"),
        new DeleteSnapshot(ID, "/s"),
        new CreateWithAttributes(ID, "/f", SampleValues.OPTIONS, true, ATTRIBUTES),
        new PutFile(
            ID, "/f", SampleValues.OPTIONS, true, ATTRIBUTES, null, false, null, Slice.EMPTY, 0, 0),
        new PutFile(
            ID,
            "/f",
            SampleValues.OPTIONS,
            false,
            List.of(),
            ATTRIBUTES.get(1),
            true,
            new Condition(SampleValues.FILE, 7),
            SampleValues.WINDOW,
            -5,
            0),
        new SetAttributes(ID, "/f", ATTRIBUTES, List.of("old")),
        new FileChange.CreateWithMode(ID, "/f", true, SampleValues.OPTIONS, true, ATTRIBUTES, 448),
        new FileChange.UpdateAttributes(ID, "/f", List.of(), List.of(), "", false, null, null),
        new FileChange.UpdateAttributes(
            ID,
            "/f",
            ATTRIBUTES,
            List.of("old"),
            "user.",
            true,
            ATTRIBUTES.get(1),
            new Condition(SampleValues.FILE, 7)),
        new SetModified(ID, "/f", -1),
        new SetReplication(ID, "/f", 4, 2),
        new SetRetention(ID, "/f", new Retention(0, 0)),
        new SetRetention(ID, "/f", null),
        new SetQuota(ID, "/d", new Quota(0, Quota.UNLIMITED)),
        new SetQuota(ID, "/d", null),
        new DeleteIf(ID, "/f", true, new Condition(SampleValues.FILE, Condition.ANY_LENGTH)),
        new ReplaceIf(ID, "/f", "/a", new Condition(SampleValues.FILE, 7)),
        new MasterRequest.GetProperties("/f", null),
        new MasterRequest.GetProperties("/f", new FileId(7)),
        new MasterRequest.ListSnapshots(5, 10),
        new MasterRequest.ListQuotas(6),
        new MasterRequest.ListRetentions(7),
        new MasterRequest.ListPolicies(8),
        new MasterRequest.GatewayHeartbeat(
            "gateway1:9600",
            "0.3.0",
            List.of(new UserLoad("alice", 1, 2, 3.5, 4.5, 5.5)),
            List.of(new RefusedBatches("bob", "/logs/app", "status 403", 6))),
        new MasterRequest.SumUsage(0),
        new MasterRequest.ListTrash(null, 1, "/d"),
        new MasterRequest.GetCapacity(),
        new MasterRequest.GetClusterTime(),
        new MasterRequest.ListChunks(SampleValues.FILE, 0, 1, false));
  }

  static List<MasterReply> replies() {
    ChunkInfo part =
        new ChunkInfo(
            SampleValues.FIRST_CHUNK,
            SampleValues.POSITION,
            new ChunkInfo.Extent(10, 20, 30),
            "",
            List.of(),
            null,
            List.of());
    return List.of(
        new MasterReply.Chunks(
            List.of(part),
            true,
            new FileLayout(
                1, 40, true, Truncations.NONE.then(5).then(7), SampleValues.SEALED, REVISIONS, 5),
            null),
        new MasterReply.Chunks(
            List.of(),
            true,
            new FileLayout(
                0, 0, false, Truncations.NONE, null, Revisions.NONE, FileLayout.NOT_REINSTATED),
            null),
        new MasterReply.Page(List.of(SampleValues.STATUS, TRIMMED), true),
        new MasterReply.Properties(
            TRIMMED,
            new FileProperties(
                ATTRIBUTES,
                new Retention(1, 2),
                "/",
                new Quota(3, 4),
                new Usage(5, 6),
                null,
                null,
                ""),
            false),
        new MasterReply.Properties(
            TRIMMED, new FileProperties(List.of(), null, "", null, null, null, null, ""), true),
        new MasterReply.Properties(
            TRIMMED,
            new FileProperties(
                List.of(), null, "", null, null, FileProperties.Saved.NONE, null, ""),
            false),
        new MasterReply.Properties(
            TRIMMED,
            new FileProperties(
                List.of(),
                null,
                "",
                null,
                null,
                new FileProperties.Saved(
                    true,
                    new Retention(1, 2),
                    "ann",
                    new Quota(3, 4),
                    new FileProperties.Policy("cold", 5),
                    new Permission("alice", "dev", 0b111_101_101)),
                null,
                ""),
            false),
        new MasterReply.Quotas(
            List.of(
                new MasterReply.QuotaEntry("/d", new Quota(1, 2), new FileProperties.Usage(3, 4))),
            5),
        new MasterReply.Policies(
            List.of(
                new MasterReply.PolicyEntry(
                    "/logs", new FileProperties.Policy("archive", 5, true, "logs"))),
            9),
        new MasterReply.Retentions(
            List.of(new MasterReply.RetentionEntry("/d", new Retention(1, 2))), 3),
        new MasterReply.UsageSums(
            new Tally(1, 2, 3, List.of(new Tally.OpenFile(SampleValues.FILE, 4))),
            new Tally(5, 6, 7, List.of()),
            new Tally(8, 9, 10, List.of()),
            12,
            13,
            11),
        new MasterReply.Capacity(3, 2, 1),
        new MasterReply.ClusterTime(new ClusterId(new Id128(1, 2)), 3),
        new MasterReply.Snapshots(
            List.of(new MasterReply.Snapshot(SampleValues.FILE, "/s", "/d", 8, true)), 9),
        new MasterReply.Failed(MasterReply.Failed.Code.QUOTA_EXCEEDED, "over", 100));
  }
}
