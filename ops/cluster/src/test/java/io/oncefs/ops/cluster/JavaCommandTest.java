package io.oncefs.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class JavaCommandTest {
  @Test
  void keepsOnlyTheOverridingCollector() {
    assertEquals(
        "-Xmx1g -XX:+UseParallelGC -Xms8m",
        JavaCommand.mergeFlags("-XX:+UseG1GC -Xmx1g", " -XX:+UseParallelGC  -Xms8m"));
    assertEquals("-XX:+UseG1GC -Xms8m", JavaCommand.mergeFlags("-XX:+UseG1GC", "-Xms8m"));
    assertEquals("-XX:+UseG1GC", JavaCommand.mergeFlags("-XX:+UseG1GC", null));
  }
}
