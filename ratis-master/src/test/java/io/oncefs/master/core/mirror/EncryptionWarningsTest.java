package io.oncefs.master.core.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mirror whose source encrypts with a key that the target lacks. */
class EncryptionWarningsTest {
  private static final Policy PLAIN = new Policy("cold", 0);
  private static final Policy ENCRYPTED = new Policy("cold", 0, false, "pii");

  private final Fixture state = new Fixture();

  private void change(MasterRequest.Change change) {
    Result result = state.apply(new Command.Change(change));
    assertFalse(result instanceof Result.Refused, result.toString());
  }

  private void steps(MirrorStep... steps) {
    change(new MirrorChange(state.freshRequest(), "/copy", 1, List.of(steps)));
  }

  private void setPolicy(String path, Policy policy) {
    change(new FileChange.SetPolicy(state.freshRequest(), path, policy));
  }

  private static EntryState entry(Policy policy, EntryState.InSnapshot snapshot) {
    return new EntryState(
        Fixture.THREE,
        new Permission("ann", "staff", 0b111_000_000),
        List.of(),
        null,
        null,
        new EntryState.Extras(null, policy, snapshot, null));
  }

  private void placeDirectory(String path, Policy policy) {
    steps(new MirrorStep.PlaceDirectory(path, "", entry(policy, null), false));
  }

  private void placeEncryptedSnapshot(String path) {
    steps(
        new MirrorStep.PlaceDirectory(
            path,
            "",
            entry(null, new EntryState.InSnapshot(null, "/secret", 1, ENCRYPTED)),
            false));
  }

  @BeforeEach
  void mirrorBelowAPolicyWithoutAKey() {
    state.apply(new Command.RaiseFeatureLevel(FeatureLevel.V9));
    change(
        new TierChange.SetTier(
            state.freshRequest(), new Tier("cold", "", "region", "bucket", "", 1)));
    setPolicy("/", PLAIN);
    steps(
        new MirrorStep.Attach(
            10,
            "/logs",
            new FeedPosition(1, 0, 0),
            false,
            new SourceCluster(new ClusterId(new Id128(1, 2)), "east:9640", 9)));
  }

  private String warning() {
    return state.read(
        rows ->
            new EncryptionWarnings(rows, new MirrorIndex(rows).at("/copy").directory()).describe());
  }

  @Test
  void namesAMissingKeyUntilItIsCreated() {
    placeDirectory("/public", new Policy("unknown", 0));
    assertEquals("", warning());
    placeDirectory("/secret", ENCRYPTED);
    assertEquals(
        "this cluster lacks the key pii, which the source's policy for /copy/secret names;"
            + " create it with `oncefs key create pii`",
        warning());
    change(
        new TierChange.ChangeKey(
            state.freshRequest(),
            TierChange.ChangeKey.Action.ACTIVATE,
            new KeyVersion("pii", 1),
            "check"));
    assertEquals("", warning());
  }

  @Test
  void namesTheMissingKeyOfASnapshot() {
    placeEncryptedSnapshot("/monday");
    assertTrue(warning().contains("pii, which the source's policy for /copy/monday"), warning());
  }

  @Test
  void reportsEveryLocalPolicyThatExposesTheData() {
    placeDirectory("/secret", ENCRYPTED);
    placeDirectory("/secret/below", null);
    setPolicy("/copy/secret", PLAIN);
    assertExposed("/copy/secret", "/copy/secret");
    setPolicy("/copy/secret", null);
    assertExposed("/copy/secret", "/");
    setPolicy("/copy/secret", new Policy(Tier.REPLICATED, 0));
    assertEquals("", warning());
    setPolicy("/copy/secret/below", PLAIN);
    assertExposed("/copy/secret/below", "/copy/secret/below");
  }

  private void assertExposed(String path, String policy) {
    assertEquals(
        "the source encrypts "
            + path
            + " with the key pii, but this cluster's policy on "
            + policy
            + " moves it to cold without encryption",
        warning());
  }
}
