package io.oncefs.wire;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;

/** Sample messages about mirrors. */
final class SampleMirrorMessages {
  private static final FeedPosition POSITION = new FeedPosition(4, 5, 6);
  private static final MirrorStep.Progress PROGRESS = new MirrorStep.Progress(POSITION, true);
  private static final FileId FILE = new FileId(7);
  private static final FileOptions OPTIONS = new FileOptions(3, 2, 1 << 20);
  private static final List<NamedCommit> NAMES =
      List.of(
          new NamedCommit(
              "job", 8, List.of(5L, 7L), "alice", 8, List.of(new FileId(3), new FileId(4))));
  private static final FileProperties.Policy POLICY =
      new FileProperties.Policy("archive", 38, true, "logs");
  private static final EntryState.CopyOf COPY_OF = new EntryState.CopyOf(39, FILE);
  private static final EntryState STATE =
      new EntryState(
          OPTIONS,
          new Permission("alice", "staff", 9),
          List.of(new Attribute("a", Slice.of(new byte[] {1}))),
          new Retention(10, 11),
          new User("bob", List.of("staff"), false, false),
          new EntryState.Extras(
              new FileProperties.Quota(32, 33),
              POLICY,
              new EntryState.InSnapshot(FileProperties.Saved.NONE, "/logs", 34, POLICY),
              COPY_OF));
  private static final SourceCluster CLUSTER =
      new SourceCluster(new ClusterId(new Id128(35, 36)), "east:9640", 9);
  private static final SwitchStep.Peer PEER = new SwitchStep.Peer(CLUSTER, "/logs", 37);

  private SampleMirrorMessages() {}

  static ChunkRequest replay() {
    IdempotencyRecord record =
        new IdempotencyRecord(
            RecordKind.APPEND, WriterId.named("w"), new WriterEpoch(1), 0, 2, 1, 3, 1, 4);
    return new ChunkRequest.Replay(
        new ChunkId(5), 6, new Batch(List.of(record), Slice.of(new byte[] {7})));
  }

  static List<MasterRequest> requests() {
    List<MirrorStep> steps =
        List.of(
            new MirrorStep.RecordDetails(),
            new MirrorStep.Attach(-12, "/logs", POSITION, true, null),
            new MirrorStep.Heartbeat(-1, ""),
            new MirrorStep.Report("problem"),
            PROGRESS,
            new MirrorStep.Activate(FILE, OPTIONS, null),
            new MirrorStep.Activate(FILE, null, null),
            new MirrorStep.Cut(FILE, 13, 14),
            new MirrorStep.Trim(FILE, 15, 16),
            new MirrorStep.Settle(FILE, 17, true, -1),
            new MirrorStep.PlaceFile(FILE, "/f", STATE, true),
            new MirrorStep.PlaceDirectory("/b", "/a", STATE, true),
            new MirrorStep.RemoveFile(FILE),
            new MirrorStep.RemoveDirectory("/d"),
            new MirrorStep.PlaceDirectory(
                "",
                "",
                new EntryState(
                    FileOptions.DEFAULT, STATE.permission(), List.of(), null, null, null),
                false),
            new MirrorStep.ClearStaging(),
            new MirrorStep.Begin(NAMES, PROGRESS),
            new MirrorStep.SetNames(NAMES),
            new MirrorStep.ForgetNames(POSITION, List.of("job")),
            new MirrorStep.Attach(1, "/logs", POSITION, false, CLUSTER),
            new MirrorStep.Heartbeat(2, "problem"),
            new MirrorStep.Activate(FILE, OPTIONS, COPY_OF),
            new MirrorStep.Inherit(
                FILE,
                List.of(new MirrorStep.Inherit.Truncation(1, 40)),
                new Revisions(List.of(new Revisions.Entry(1, 40)), true, 41)),
            new MirrorStep.Reuse(FILE, 42),
            new MirrorStep.Postpone(FILE),
            new MirrorStep.Release(FILE),
            new MirrorStep.SetRules(
                "/bucket", true, "cors", List.of(STATE.permission()), STATE.attributes()),
            new SwitchStep.Freeze(PEER, true),
            new SwitchStep.Thaw(),
            new SwitchStep.Freeze(PEER, false),
            new MirrorStep.SetLock("/audit", new TreeLock(9, 8, true)),
            new MirrorStep.PlaceFile(
                FILE, "/g", STATE.with(new EntryState.Extras(null, null, null, null)), false),
            new MirrorStep.PlaceFile(
                FILE,
                "/h",
                STATE.with(
                    new EntryState.Extras(
                        null, null, new EntryState.InSnapshot(null, "", 0, null), null)),
                false),
            new SwitchStep.Adopt(FILE, new FileId(43), 44, 45),
            new SwitchStep.HandOver(POSITION),
            new SwitchStep.Follow(),
            new SwitchStep.Reverse(PEER, POSITION),
            new MirrorStep.Promote(false));
    return List.of(
        new MirrorChange(new RequestId(new Id128(1, 2), 3), "/copy", -18, steps),
        new MasterRequest.ReadFeed("/logs", POSITION, null, 1, 0, true),
        new MasterRequest.ListMirrors(""),
        new MasterRequest.ListCopies("/copy", List.of(FILE), 19, true),
        new MasterRequest.ListCommits("/logs", "job"));
  }

  static List<MasterReply> replies() {
    FeedEvent opened =
        new FeedEvent(
            FeedEvent.Kind.OPEN,
            5,
            "/logs/f",
            "",
            new FeedEvent.Subject(FILE, false, false, 0, 0, 20, 0),
            false,
            new FeedEvent.Detail(21, NAMES.get(0), STATE, NAMES));
    FileStatus copy = new FileStatus("", new FileId(22), false, 23, true, 1, 24, 25, OPTIONS);
    return List.of(
        new MasterReply.FeedPage(
            List.of(opened, opened.with(new FeedEvent.Detail(0, null, null, List.of()))),
            POSITION,
            false,
            null,
            0),
        new MasterReply.Mirrors(
            List.of(
                new MirrorStatus(
                    "/copy",
                    "/logs",
                    MirrorStatus.Phase.FOLLOWING,
                    PROGRESS,
                    26,
                    27,
                    28,
                    31,
                    "problem",
                    MirrorStatus.UNKNOWN,
                    MirrorStatus.Details.NONE),
                new MirrorStatus(
                    "/b",
                    "/a",
                    MirrorStatus.Phase.COPYING,
                    PROGRESS,
                    1,
                    2,
                    3,
                    4,
                    "",
                    0,
                    new MirrorStatus.Details(
                        46,
                        CLUSTER,
                        SwitchStage.REUSING,
                        47,
                        "/old",
                        true,
                        List.of("/b/f"),
                        "no key")))),
        new MasterReply.Copies(
            List.of(
                new MirrorCopy(FILE, copy, 29, 30, true, MirrorCopy.State.NONE),
                new MirrorCopy(
                    FILE, copy, 0, 0, false, new MirrorCopy.State(true, true, 0, 48, 49)))),
        new MasterReply.Commits(NAMES, "job"));
  }
}
