package io.oncefs.ops.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CountedTest {
  @Test
  void onlyOneIsSingular() {
    assertEquals("0 files", Counted.of(0, "file"));
    assertEquals("1 file", Counted.of(1, "file"));
    assertEquals("2 files", Counted.of(2, "file"));
    assertEquals("1 directory is gone", Counted.of(1, "directory is", "directories are") + " gone");
    assertEquals("3 directories are", Counted.of(3, "directory is", "directories are"));
  }
}
