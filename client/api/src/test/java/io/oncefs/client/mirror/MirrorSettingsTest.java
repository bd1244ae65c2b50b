package io.oncefs.client.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorSettingsTest {

  @ParameterizedTest
  @CsvSource({
    "/a, /b, /a/f, /b/f",
    "/a, /b, /a, /b",
    "/a, /b, /ab,",
    "/, /b, /f, /b/f",
    "/, /b, /, /b",
    "/a, /, /a/f, /f",
    "/a, /, /a, /"
  })
  void mapsAPathOfTheSourceToItsCopy(String source, String target, String path, String copy) {
    assertEquals(copy, new MirrorSettings(source, target, 0, false).targetPathOf(path));
  }
}
