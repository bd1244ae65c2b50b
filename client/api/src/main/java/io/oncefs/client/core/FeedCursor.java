package io.oncefs.client.core;

import io.oncefs.protocol.feed.FeedPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state from which a reader of a change feed can resume. Applications store its text, so that
 * form never changes.
 *
 * @param listing whether the reader had yet to list some directory. It then lists the whole tree
 *     again.
 */
public record FeedCursor(FeedPosition position, boolean listing) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\d{1,18})(-L)?");

  /**
   * Returns the cursor with this text, or null if it is malformed. White space around it is
   * ignored.
   */
  public static @Nullable FeedCursor parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    return parts.matches()
        ? new FeedCursor(
            new FeedPosition(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3))),
            parts.group(4) != null)
        : null;
  }

  public String text() {
    return position.feed()
        + "-"
        + position.startedMillis()
        + "-"
        + position.number()
        + (listing ? "-L" : "");
  }
}
