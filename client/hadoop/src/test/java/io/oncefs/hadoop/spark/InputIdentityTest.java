package io.oncefs.hadoop.spark;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.oncefs.client.InputPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

class InputIdentityTest {
  private final InputIdentity identity = new InputIdentity("/new", "/old", "lines");

  private static InputPosition file(String cluster, int id) {
    return InputPosition.parse(cluster + " " + id + " " + id + " 0 0 0 open /a");
  }

  @Test
  void aRenamedInputIsRefusedIfOneOfItsFilesMayHaveBeenForgotten() {
    StreamOffset.Logged start = new StreamOffset.Logged("/old", "lines", "", 7);
    identity.checkRename(start, List.of(file("a", 8)), true);
    identity.checkRename(start, List.of(file("a", 7)), false);
    assertThrows(
        IllegalStateException.class,
        () -> identity.checkRename(start, List.of(file("a", 7)), true));
  }

  @Test
  void copiesAndFilesOfAnotherClusterAreRefused() {
    List<InputPosition> before = List.of(file("a", 1));
    identity.checkFiles(before, List.of(file("a", 1), file("a", 2)));
    assertThrows(
        IllegalStateException.class, () -> identity.checkFiles(before, List.of(file("a", 2))));
    assertThrows(
        IllegalStateException.class,
        () -> identity.checkFiles(before, List.of(file("a", 1), file("b", 2))));
  }
}
