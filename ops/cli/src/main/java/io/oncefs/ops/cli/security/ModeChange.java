package io.oncefs.ops.cli.security;

import io.oncefs.common.Checks;
import io.oncefs.protocol.security.Permission;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A mode as {@code chmod} takes it: octal, such as 640, or symbolic, such as {@code u+w,go-rx}. */
record ModeChange(String text) {
  private static final Pattern OCTAL = Pattern.compile("0?[01]?[0-7]{3}");
  private static final Pattern CLAUSE = Pattern.compile("([ugoa]*)([-+=])([rwxXt]*)");

  /** One bit in each of the owner's, the group's and the others' part. */
  private static final int EVERYBODY = 0b001_001_001;

  private static final int USUAL_UMASK = 0b000_010_010;

  ModeChange {
    Checks.argument(
        OCTAL.matcher(text).matches()
            || Stream.of(text.split(",", -1)).allMatch(CLAUSE.asMatchPredicate()),
        "'%s' is not a mode; give one such as 640, 1777 or u+w,go-rx",
        text);
  }

  boolean isAbsolute() {
    return OCTAL.matcher(text).matches();
  }

  int apply(int before, boolean directory) {
    if (isAbsolute()) {
      return Integer.parseInt(text, 8);
    }
    int mode = before;
    for (Matcher clause = CLAUSE.matcher(text); clause.find(); ) {
      int classes = clause.group(1).isEmpty() ? EVERYBODY : 0;
      for (char who : clause.group(1).toCharArray()) {
        classes |= who == 'a' ? EVERYBODY : 1 << (3 * "ogu".indexOf(who));
      }
      String rights = clause.group(3);
      boolean traverse =
          rights.contains("x") || (rights.contains("X") && (directory || (mode & EVERYBODY) != 0));
      int each =
          (rights.contains("r") ? Permission.READ : 0)
              | (rights.contains("w") ? Permission.WRITE : 0)
              | (traverse ? Permission.TRAVERSE : 0);
      int bits = (classes * each) | (rights.contains("t") ? Permission.STICKY : 0);
      // A clause without a class grants what it does in chmod(1) under the usual umask.
      int granted = clause.group(1).isEmpty() ? bits & ~USUAL_UMASK : bits;
      mode =
          switch (clause.group(2)) {
            case "+" -> mode | granted;
            case "-" -> mode & ~bits;
            default -> (mode & ~(classes * 7)) | granted;
          };
    }
    return mode;
  }
}
