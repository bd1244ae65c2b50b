package io.oncefs.ops.cli.file.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class SkippingOutputTest {
  private static final String TEXT = "one\ntwo\n\nfour";

  /** The same however the text is cut into pieces. */
  private static void assertPassed(String expected, long bytes, long lines) throws IOException {
    for (int piece = 1; piece <= TEXT.length(); piece++) {
      ByteArrayOutputStream passed = new ByteArrayOutputStream();
      OutputStream out = new SkippingOutput(passed, bytes, lines);
      for (int from = 0; from < TEXT.length(); from += piece) {
        out.write(TEXT.getBytes(UTF_8), from, Math.min(piece, TEXT.length() - from));
      }
      assertEquals(expected, passed.toString(UTF_8), "in pieces of " + piece);
    }
  }

  @Test
  void whatComesBehindIsPassedOn() throws IOException {
    assertPassed(TEXT, 0, 0);
    assertPassed("two\n\nfour", 0, 1);
    assertPassed("four", 0, 3);
    assertPassed("", 0, 4);
    assertPassed("wo\n\nfour", 5, 0);
    assertPassed("", TEXT.length(), 0);
    assertPassed("", Long.MAX_VALUE, 0);
  }
}
