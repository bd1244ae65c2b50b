package io.oncefs.master.core;

import static io.oncefs.master.core.Fixture.code;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.ImageStep;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.FileChange.SetAttributes;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetReplication;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.FileChange.Trim;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * File changes as the masters apply them. The simulator checks them together with readers and
 * writers.
 */
class FileChangesTest {
  @RegisterExtension final Fixture state = new Fixture();

  @BeforeEach
  void registerServers() {
    IntStream.rangeClosed(1, 3).forEach(store -> state.register(store, 1));
  }

  private ChunkId open(String path) {
    return state.tail(state.row(path).id(), state.row(path).lastChunk()).description().chunk();
  }

  /** Creates a file of sealed chunks with 100 bytes each. */
  private List<ChunkId> file(String path, int chunks) {
    state.create(path);
    List<ChunkId> ids = new ArrayList<>();
    for (int i = 0; i < chunks; i++) {
      ids.add(open(path));
      state.seal(ids.get(i), Fixture.position(2, 100), 1, 2, 3);
    }
    return ids;
  }

  private List<String> extents(String path) {
    return state.read(rows -> new ChunkIndex(rows).list(state.row(path).id(), 0, 1_000)).stream()
        .map(each ->
            each.start()
                + "-"
                + each.end()
                + " of "
                + each.description().chunk().value()
                + " at "
                + each.offsetInChunk())
        .toList();
  }

  private void collectGarbage() {
    state.emptyTrash();
    for (List<FileId> roots = detached(); !roots.isEmpty(); roots = detached()) {
      roots.forEach(root -> state.apply(new Command.Reclaim(root, 2)));
      state.assertInvariants();
    }
  }

  private List<FileId> detached() {
    return state.read(
        rows -> Scans.keys(rows.rows(NamespaceTables.DETACHED).scan(null, null), 100));
  }

  @Test
  void truncateFreesChunksButKeepsTheWriterTableUntilAnotherChunkIsSealed() {
    List<ChunkId> chunks = file("/f", 3);

    state.change(id -> new Truncate(id, "/f", 40));

    assertEquals(List.of("0-40 of 1 at 0"), extents("/f"));
    assertFalse(state.exists(chunks.get(1)));
    ChunkInfo tail = state.tail(state.row("/f").id(), chunks.get(2));
    assertEquals(40, tail.start());
    assertEquals(3, tail.description().predecessor().valid().size());
    state.seal(tail.description().chunk(), Fixture.position(1, 0), 1, 2, 3);
    assertFalse(state.exists(chunks.get(2)));
  }

  @Test
  void aChangeThatNeedsASealIsNotRememberedUntilItIsApplied() {
    file("/f", 0);
    ChunkId tail = open("/f");
    Command truncate = new Command.Change(new Truncate(state.freshRequest(), "/f", 10));

    assertEquals(new Result.Blocked(List.of(tail)), state.apply(truncate));
    state.seal(tail, Fixture.position(2, 100), 1, 2, 3);
    Outcome first = state.outcome(truncate);
    state.seal(open("/f"), Fixture.position(2, 100), 1, 2, 3);

    assertEquals(new Outcome(first.result(), true), state.outcome(truncate));
    assertEquals(110, state.row("/f").sealedLength());
  }

  @Test
  void concatTakesOnlyTheReadableBytesOfATrimmedSource() {
    file("/target", 1);
    file("/source", 3);
    state.change(id -> new Trim(id, "/source", 130));

    state.change(id -> new Concat(id, "/target", List.of("/source"), false));
    collectGarbage();

    assertEquals(
        List.of("0-100 of 1 at 0", "100-170 of 3 at 30", "170-270 of 4 at 0"), extents("/target"));
    assertNull(state.row("/source"));
  }

  @Test
  void aSharedChunkLivesUntilItsLastFileIsGoneAndHasTheHighestReplication() {
    ChunkId chunk = file("/f", 1).get(0);
    state.change(id -> new Clone(id, "/clone", "/f"));
    state.change(id -> new SetReplication(id, "/clone", 5, 2));
    assertEquals(
        state.row("/clone"),
        state.read(rows -> new ChunkIndex(rows).owner(new ChunkIndex(rows).existing(chunk))));

    state.delete("/f");
    collectGarbage();
    assertTrue(state.exists(chunk));

    state.delete("/clone");
    collectGarbage();
    assertFalse(state.exists(chunk));
  }

  @Test
  void aLongTrimIsReleasedInSteps() {
    file("/f", 503);

    state.change(id -> new Trim(id, "/f", 50_250));
    assertEquals(3, state.row("/f").chunks());

    state.apply(new Command.ReleaseExtents(state.row("/f").id(), 10));
    assertEquals(List.of("50200-50300 of 503 at 0"), extents("/f"));
  }

  @Test
  void retentionThatWasRemovedMeanwhileTrimsNothing() {
    file("/d/f", 2);
    Retention retention = new Retention(0, 1);
    state.change(id -> new SetRetention(id, "/d", retention));
    Command trim = new Command.TrimExpired(state.row("/d/f").id(), 100, 0, retention, 0);

    state.change(id -> new MasterRequest.Rename(id, "/d/f", "/f", false));
    state.apply(trim);
    assertEquals(0, state.row("/f").edits().firstOffset());

    state.change(id -> new MasterRequest.Rename(id, "/f", "/d/f", false));
    state.apply(trim);
    assertEquals(100, state.row("/d/f").edits().firstOffset());
  }

  private FileProperties properties(String path) {
    return state.read(rows -> new PropertyIndex(rows).of(state.row(path)));
  }

  /** Below level 9, masters of version 0.2.0 may be applying the same entries. */
  @ParameterizedTest
  @EnumSource(names = {"V8", "V9"})
  void aReplacementAndASnapshotKeepWhatProtectsAFile(FeatureLevel level) {
    state.apply(new Command.RaiseFeatureLevel(level));
    FileProperties.Policy policy = new FileProperties.Policy(Tier.REPLICATED, 0);
    List.of("/d/put", "/d/moved", "/d/strict", "/new", "/newer").forEach(state::create);
    state.change(id -> new SetRetention(id, "/d", new Retention(0, 100)));
    state.change(id -> new SetRetention(id, "/d/put", new Retention(0, 0)));
    state.change(id -> new SetRetention(id, "/d/moved", new Retention(0, 200)));
    state.change(id -> new SetRetention(id, "/d/strict", new Retention(0, 50)));
    state.change(id -> new FileChange.SetPolicy(id, "/d/put", policy));
    state.change(id -> new FileChange.SetPolicy(id, "/d/moved", policy));
    state.change(id -> new CreateSnapshot(id, "/s", "/d"));

    state.change(id ->
        new FileChange.PutFile(
            id, "/d/put", Fixture.THREE, false, List.of(), null, true, null, Slice.EMPTY, 0, 0));
    state.change(id -> new MasterRequest.Rename(id, "/new", "/d/moved", true));
    state.change(id -> new MasterRequest.Rename(id, "/newer", "/d/strict", true));

    boolean kept = level == FeatureLevel.V9;
    for (String path : List.of("/d/put", "/d/moved")) {
      assertEquals(
          kept ? List.of(path, path) : List.of("/d", ""),
          List.of(properties(path).retentionPath(), properties(path).policyPath()));
    }
    assertEquals("/d", properties("/d/strict").retentionPath());
    assertEquals(kept ? policy : null, properties("/s/put").saved().policy());
  }

  @Test
  void anUpdateOfAttributesNeedsNoSealAndChangesNothingIfItIsRefused() {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.V9));
    FileId file = state.create("/f");
    open("/f");
    Function<String, List<FileProperties.Attribute>> named =
        name -> List.of(new FileProperties.Attribute(name, Slice.EMPTY));
    state.change(id -> new SetAttributes(id, "/f", named.apply("p.old"), List.of()));
    FileRow before = state.row("/f");
    state.advance(5);

    FileChange.Condition other =
        new FileChange.Condition(FileRow.ROOT, FileChange.Condition.ANY_LENGTH);
    assertEquals(
        Code.PRECONDITION_FAILED,
        code(
            state.change(id ->
                new FileChange.UpdateAttributes(
                    id, "/f", List.of(), List.of(), "p.", true, null, other))));
    List<FileProperties.Attribute> tooLarge =
        List.of(new FileProperties.Attribute("large", Slice.of(new byte[64 << 10])));
    assertEquals(
        Code.LIMIT,
        code(
            state.change(id ->
                new FileChange.UpdateAttributes(
                    id, "/f", tooLarge, List.of(), "p.", true, null, null))));
    assertEquals(
        List.of(before, named.apply("p.old")),
        List.of(state.row("/f"), properties("/f").attributes()));

    FileChange.Condition same = new FileChange.Condition(file, FileChange.Condition.ANY_LENGTH);
    state.change(id ->
        new FileChange.UpdateAttributes(
            id, "/f", named.apply("p.new"), List.of(), "p.", true, null, same));
    assertEquals(
        List.of(before.modified(state.nowMillis()), named.apply("p.new")),
        List.of(state.row("/f"), properties("/f").attributes()));
  }

  @Test
  void badInputIsRefusedAndChangesNothing() {
    file("/d/f", 1);
    file("/final", 1);
    state.change(id -> new Concat(id, "/final", List.of(), true));
    state.change(id -> new CreateSnapshot(id, "/s", "/d"));
    IntStream.range(0, 3).forEach(step -> state.apply(new Command.ContinueSnapshot(100)));
    state.change(id -> new SetQuota(id, "/d", new Quota(1, 150)));
    FileRow before = state.row("/d/f");
    Attribute large = new Attribute("a", Slice.of(new byte[Limits.ATTRIBUTE_BYTES_MAX]));

    assertEquals(Code.INVALID, code(state.change(id -> new Truncate(id, "/d/f", 101))));
    assertEquals(Code.INVALID, code(state.change(id -> new Trim(id, "/d/f", 101))));
    assertEquals(Code.IS_A_DIRECTORY, code(state.change(id -> new Truncate(id, "/d", 0))));
    assertEquals(Code.FINISHED, code(state.change(id -> new Truncate(id, "/final", 0))));
    assertEquals(
        Code.FINISHED,
        code(state.openTail(state.row("/final").id(), state.row("/final").lastChunk())));
    assertEquals(Code.READ_ONLY, code(state.openTail(state.row("/s/f").id(), null)));
    assertEquals(
        Code.READ_ONLY, code(state.change(id -> new Concat(id, "/d/f", List.of("/s/f"), false))));
    assertEquals(
        Code.READ_ONLY,
        code(state.change(id -> new MasterRequest.MakeDirectory(id, "/s/a/b", true))));
    assertEquals(Code.READ_ONLY, code(state.delete("/s")));
    assertEquals(
        Code.QUOTA_EXCEEDED,
        code(state.change(id -> new Concat(id, "/d/f", List.of("/final"), false))));
    assertEquals(Code.QUOTA_EXCEEDED, code(state.change(id -> new Clone(id, "/d/g", "/final"))));
    assertEquals(Code.QUOTA_EXCEEDED, code(state.openTail(before.id(), before.lastChunk())));
    assertEquals(
        Code.LIMIT,
        code(state.change(id -> new SetAttributes(id, "/d/f", List.of(large), List.of()))));
    assertEquals(
        Code.PRECONDITION_FAILED,
        code(state.change(id -> new DeleteIf(id, "/d/f", false, new Condition(before.id(), 99)))));
    assertNotNull(
        NamespaceOperations.problemWith(
            new Concat(state.freshRequest(), "/d/f", List.of("/d/f"), false)));
    assertEquals(before, state.row("/d/f"));
  }

  @Test
  void aLargeTreeIsCountedInStepsWhileItChanges() {
    IntStream.range(0, 2_500).forEach(i -> state.create("/d/" + i % 2 + "/" + i));
    Command setQuota =
        new Command.Change(
            new SetQuota(state.freshRequest(), "/d", new Quota(2_504, Quota.UNLIMITED)));

    assertEquals(Result.Blocked.COUNTING, state.apply(setQuota));
    file("/d/0/!counted", 1);
    file("/d/0/~ahead", 1);
    state.assertInvariants();
    assertEquals(Result.Blocked.COUNTING, state.apply(setQuota));
    assertInstanceOf(Result.Entry.class, state.apply(setQuota));

    assertEquals(
        new Usage(2_504, 200),
        state.read(rows -> new PropertyIndex(rows).usage(state.row("/d").id())));
    assertEquals(
        Code.QUOTA_EXCEEDED,
        code(state.change(id -> new MasterRequest.MakeDirectory(id, "/d/1/more", false))));
    assertInstanceOf(
        Result.Entry.class,
        state.change(id -> new MasterRequest.Rename(id, "/d/0", "/d/1/0", false)));
  }

  @Test
  void aSnapshotKeepsTheInitialTreeDespiteChangesBetweenItsSteps() {
    for (int seed = 0; seed < 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String top = "/" + seed;
      state.makeDirectory(top + "/d");
      for (int i = 0; i < 12; i++) {
        file(
            top
                + "/"
                + (i < 9 ? "d" : "out")
                + "/"
                + random.nextInt(3)
                + "/"
                + random.nextInt(2)
                + "/f"
                + i,
            random.nextInt(3));
      }
      state.change(id -> new SetQuota(id, top, new Quota(Quota.UNLIMITED, Quota.UNLIMITED)));
      Map<String, Long> expected = tree(top + "/d");

      state.change(id -> new CreateSnapshot(id, "/snapshot", top + "/d"));
      while (state.read(rows -> new SnapshotProgress(rows).building()) != null) {
        changeSomething(top, random);
        state.emptyTrash();
        detached().forEach(root -> state.apply(new Command.Reclaim(root, 5)));
        state.apply(new Command.ContinueSnapshot(1 + random.nextInt(2)));
      }

      assertEquals(expected, tree("/snapshot"), "seed " + seed);
      state.change(id -> new DeleteSnapshot(id, "/snapshot"));
      state.delete(top);
      collectGarbage();
      assertEquals(
          List.of(),
          state.read(rows -> Scans.keys(rows.rows(ChunkTables.CHUNKS).scan(null, null), 1)));
    }
  }

  private void changeSomething(String top, SplittableRandom random) {
    List<String> paths = tree(top).keySet().stream().map(path -> top + path).toList();
    String one = paths.isEmpty() ? top + "/none" : paths.get(random.nextInt(paths.size()));
    String other = paths.isEmpty() ? top : paths.get(random.nextInt(paths.size()));
    String fresh = other + "/" + (random.nextBoolean() ? "!" : "~") + random.nextInt(1_000);
    switch (random.nextInt(8)) {
      case 0 -> state.delete(one);
      case 1 -> state.change(id -> new Truncate(id, one, 0));
      case 2 ->
          state.change(
              id -> new Concat(id, one, one.equals(other) ? List.of() : List.of(other), true));
      case 3 -> state.change(id -> new MasterRequest.MakeDirectory(id, fresh, false));
      default -> state.change(id -> new MasterRequest.Rename(id, one, fresh, false));
    }
  }

  /** Returns the length of everything below a directory, by relative path. */
  private Map<String, Long> tree(String directory) {
    Map<String, Long> all = new TreeMap<>();
    for (FileRow child :
        state.read(rows -> new FileTree(rows).children(state.row(directory).id(), "", 1_000))) {
      all.put("/" + child.name(), child.sealedLength());
      tree(directory + "/" + child.name())
          .forEach((path, length) -> all.put("/" + child.name() + path, length));
    }
    return all;
  }

  @Test
  void aSnapshotWaitsForOpenTailsAndCanBeDeletedMeanwhile() {
    file("/d/f", 1);
    ChunkId tail = open("/d/f");
    state.change(id -> new CreateSnapshot(id, "/first", "/d"));
    IntStream.range(0, 3).forEach(step -> state.apply(new Command.ContinueSnapshot(100)));
    assertEquals(Code.UNAVAILABLE, code(state.change(id -> new Clone(id, "/early", "/first/f"))));
    assertEquals(
        Code.UNAVAILABLE, code(state.change(id -> new CreateSnapshot(id, "/second", "/d"))));

    state.change(id -> new DeleteSnapshot(id, "/first"));
    IntStream.range(0, 3).forEach(step -> state.apply(new Command.ContinueSnapshot(100)));
    state.change(id -> new CreateSnapshot(id, "/second", "/d"));
    state.apply(new Command.ContinueSnapshot(100));
    state.seal(tail, Fixture.position(2, 7), 1, 2, 3);

    assertEquals(List.of("0-100 of 1 at 0", "100-107 of 2 at 0"), extents("/second/f"));
  }

  @Test
  void onlyAFileChangeMakesTheTablesUnreadableForFormat1() {
    TableSpec<String, Long> countersOfFormat1 =
        new TableSpec<>("counters", KeyCodecs.text(), Keys.NUMBER).uncached();
    Supplier<Long> read =
        () ->
            state.read(rows ->
                Scans.values(rows.rows(countersOfFormat1).scan("valid-known", null), 1).get(0));
    file("/f", 1);
    assertEquals(1, read.get());

    state.change(id -> new Clone(id, "/g", "/f"));

    assertThrows(RuntimeException.class, read::get);
  }

  private void encryptInTier(String directory, FeatureLevel level) {
    state.apply(new Command.RaiseFeatureLevel(level));
    state.change(id -> new TierChange.SetTier(id, new Tier("cold", "", "region", "bucket", "", 1)));
    state.change(id ->
        new TierChange.ChangeKey(
            id, TierChange.ChangeKey.Action.ACTIVATE, new KeyVersion("k", 1), "check"));
    state.change(id -> new FileChange.SetPolicy(id, "/", new FileProperties.Policy("cold", 0)));
    state.change(id ->
        new FileChange.SetPolicy(id, directory, new FileProperties.Policy("cold", 0, false, "k")));
  }

  /** Below level 10, masters of version 0.3.0 may be applying the same entries. */
  @ParameterizedTest
  @EnumSource(names = {"V9", "V10"})
  void theEntryOfACloneGivesItAKeyFromLevelTenOn(FeatureLevel level) {
    file("/d/f", 1);
    encryptInTier("/d", level);
    state.change(id -> new FileChange.Clone(id, "/copy", "/d/f"));

    assertEquals(level == FeatureLevel.V10 ? "k" : "", properties("/copy").policy().key());
  }

  @Test
  void aChunkOfAnOlderSnapshotGetsItsKeyAgainAfterItHasMovedBackToReplicas() {
    ChunkId chunk = file("/d/f", 2).get(0);
    state.change(id -> new CreateSnapshot(id, "/s", "/d"));
    encryptInTier("/d", FeatureLevel.V10);
    applyStep(ImageStep.of(ImageStep.Kind.BEGIN, "cold", new ImageId(chunk, 0)));
    state.restore();
    ImageId image =
        new ImageId(chunk, state.read(rows -> new TierIndex(rows).upload(chunk)).attempt());
    applyStep(ImageStep.of(ImageStep.Kind.CANCEL, "cold", image));
    // An adopted image leaves the replicas in place, as a recall does.
    applyStep(
        new ImageStep(
            ImageStep.Kind.ADOPT,
            "cold",
            image,
            100,
            List.of(),
            List.of(),
            ImageEncoding.of(false, new KeyVersion("k", 1))));
    applyStep(
        new ImageStep(
            ImageStep.Kind.DROP,
            "cold",
            image,
            0,
            List.of(Fixture.store(1)),
            List.of(),
            ImageEncoding.PLAIN));
    state.delete("/d/f");

    assertEquals(
        new StorageGoal.Goal("cold", false, "k"),
        state.read(
            rows -> new StorageGoal(rows, Long.MAX_VALUE).goalOf(new ChunkIndex(rows).row(chunk))));
  }

  private void applyStep(ImageStep step) {
    assertEquals(new Result.Cleared(1), state.apply(new Command.ChangeImages(List.of(step))));
  }

  @Test
  void theRootsPolicyStoresNoPartOfAnUploadInClearText() {
    ChunkId part = file("/.s3/uploads/user/id/1", 2).get(0);
    file("/d/f", 1);
    encryptInTier("/d", FeatureLevel.V10);
    assertEquals(
        StorageGoal.Goal.REPLICATED,
        state.read(
            rows -> new StorageGoal(rows, Long.MAX_VALUE).goalOf(new ChunkIndex(rows).row(part))));
  }
}
