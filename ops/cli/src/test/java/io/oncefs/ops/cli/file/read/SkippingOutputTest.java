package io.oncefs.ops.cli.file.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class SkippingOutputTest {
  private static final String TEXT = "one\ntwo\n\nfour";

  /** Asserts the same output for every size of write. */
  private static void assertOutput(String expected, long bytes, long lines) throws IOException {
    for (int piece = 1; piece <= TEXT.length(); piece++) {
      ByteArrayOutputStream output = new ByteArrayOutputStream();
      OutputStream out = new SkippingOutput(output, bytes, lines);
      for (int from = 0; from < TEXT.length(); from += piece) {
        out.write(TEXT.getBytes(UTF_8), from, Math.min(piece, TEXT.length() - from));
      }
      assertEquals(expected, output.toString(UTF_8), "in pieces of " + piece);
    }
  }

  @Test
  void forwardsEverythingAfterTheSkippedPart() throws IOException {
    assertOutput(TEXT, 0, 0);
    assertOutput("two\n\nfour", 0, 1);
    assertOutput("four", 0, 3);
    assertOutput("", 0, 4);
    assertOutput("wo\n\nfour", 5, 0);
    assertOutput("", TEXT.length(), 0);
    assertOutput("", Long.MAX_VALUE, 0);
  }
}
