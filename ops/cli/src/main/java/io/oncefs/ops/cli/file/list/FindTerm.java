package io.oncefs.ops.cli.file.list;

import java.util.function.Consumer;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;

/**
 * One operator, test or action of a {@link FindExpression}.
 *
 * @param argument empty if the term takes none
 */
record FindTerm(Kind kind, String argument) {
  /** The values of {@code -type}. */
  enum Type {
    f,
    d
  }

  /** The terms that exist. Each has its synopsis, and its description for the help. */
  enum Kind {
    OPEN("(", "Begin a group. Quote it for the shell."),
    CLOSE(")", "End a group."),
    NOT("!,-not", "Negate the next test or group."),
    AND("-a,-and", "Both sides hold. This is implied between two tests."),
    OR("-or", "Either side holds. -o means the same, unless a format follows it."),
    NAME("-name,--name GLOB", "The name matches the pattern."),
    INAME("-iname,--iname GLOB", "The name matches the pattern, ignoring case."),
    PATH("-path GLOB", "The path matches the pattern. Wildcards match slashes too."),
    TYPE("-type,--type f|d", "It is a file (f) or a directory (d)."),
    EMPTY("-empty", "It is an empty file or directory."),
    SIZE("-size,--size SIZE", "It is a file of this size, in bytes or with a unit such as K or G."),
    MTIME("-mtime,--mtime N", "It was modified N whole days ago."),
    MMIN("-mmin,--mmin N", "It was modified N whole minutes ago."),
    NEWER("-newer PATH", "It was modified later than this file."),
    USER("-user NAME", "This user owns it."),
    GROUP("-group NAME", "It belongs to this group."),
    PERM("-perm MODE", "It has this octal mode; with -MODE all of its bits, and with /MODE any."),
    PRUNE("-prune", "Do not descend into the directory."),
    PRINT("-print", "Print the path. This is the default action."),
    PRINT0("-print0,--print0", "Print the path with a null character instead of a newline.");

    private final String synopsis;
    private final String description;

    Kind(String synopsis, String description) {
      this.synopsis = synopsis;
      this.description = description;
    }

    /** Returns the term as it is usually typed. */
    String word() {
      return synopsis.split("[, ]", -1)[0];
    }

    /** Returns an option that reports each occurrence, because the order of the terms matters. */
    OptionSpec option(Consumer<FindTerm> terms) {
      String[] parts = synopsis.split(" ", -1);
      boolean hasArgument = parts.length > 1;
      OptionSpec.Builder option =
          OptionSpec.builder(parts[0].split(",", -1))
              .description(description)
              .hasInitialValue(false);
      if (hasArgument) {
        option.paramLabel(parts[1]).type(this == TYPE ? Type.class : String.class);
      }
      return option
          .setter(
              new ISetter() {
                @Override
                public <T> T set(T value) {
                  terms.accept(new FindTerm(Kind.this, hasArgument ? String.valueOf(value) : ""));
                  return value;
                }
              })
          .build();
    }
  }
}
