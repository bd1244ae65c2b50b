package io.oncefs.ops.cli.file.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastLinesTest {
  @TempDir Path directory;

  private long startOffset(String content, long lines) throws IOException {
    Path file = Files.writeString(directory.resolve("f"), content, UTF_8);
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      return LastLines.startOffset(channel, 0, channel.size(), lines);
    }
  }

  @Test
  void findsTheLastLines() throws IOException {
    assertEquals(4, startOffset("one\ntwo\nthree\n", 2));
    assertEquals(8, startOffset("one\ntwo\nthree\n", 1));
  }

  @Test
  void countsAnUnterminatedLastLine() throws IOException {
    assertEquals(4, startOffset("one\ntwo", 1));
    assertEquals(0, startOffset("one", 1));
  }

  @Test
  void startsAtZeroIfThereAreFewerLines() throws IOException {
    assertEquals(0, startOffset("one\ntwo\n", 2));
    assertEquals(0, startOffset("one\ntwo\n", 1_000));
    assertEquals(0, startOffset("", 3));
  }

  @Test
  void zeroLinesStartAtTheEnd() throws IOException {
    assertEquals(8, startOffset("one\ntwo\n", 0));
  }

  @Test
  void handlesLinesLongerThanABlock() throws IOException {
    String longLine = "x".repeat(200_000);
    assertEquals(4, startOffset("one\n" + longLine + "\n" + longLine + "\n", 2));
    assertEquals(200_005, startOffset("one\n" + longLine + "\n" + longLine, 1));
  }
}
