package io.oncefs.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes a path or name for a command line that a message suggests. */
public final class ShellWord {
  private static final Pattern PLAIN = Pattern.compile("[\\w./:@%+=,-]*[\\w./:@%+=-]");

  private ShellWord() {}

  /** Returns the text as it is if a shell reads it as one word, and otherwise in quotes. */
  public static String of(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    // Messages escape control characters, so these are written as bytes that the shell decodes.
    return Printable.UNSAFE
        .matcher("'" + text.replace("'", "'\\''") + "'")
        .replaceAll(found -> Matcher.quoteReplacement("'$'" + bytes(found.group()) + "''"));
  }

  private static String bytes(String character) {
    return HexFormat.of().withPrefix("\\x").formatHex(character.getBytes(UTF_8));
  }
}
