package io.oncefs.ops.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShellQuoteTest {
  @Test
  void quotesOnlyWordsThatAShellWouldInterpret() {
    assertEquals("/a/b-1.log", ShellQuote.of("/a/b-1.log"));
    assertEquals("'/a b'", ShellQuote.of("/a b"));
    assertEquals("'/it'\\''s'", ShellQuote.of("/it's"));
    assertEquals("''", ShellQuote.of(""));
  }
}
