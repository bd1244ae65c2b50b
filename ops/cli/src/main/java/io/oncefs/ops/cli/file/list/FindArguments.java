package io.oncefs.ops.cli.file.list;

import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Prepares the arguments of {@code find}, whose syntax differs from that of other commands. */
final class FindArguments implements IParameterPreprocessor {
  private static final String FORMAT = "(?i:table|json|plain)";

  /**
   * A word such as {@code -exec}, which must not be read as several short options. Only {@code -m}
   * and {@code -o} can have their value attached.
   */
  private static final Pattern PRIMARY =
      Pattern.compile("-mount|-(?!m|o" + FORMAT + "$)[a-z][a-z_]+0?");

  @Override
  @SuppressWarnings("JdkObsolete") // Picocli passes a Stack.
  public boolean preprocess(
      Stack<String> arguments,
      CommandSpec command,
      @Nullable ArgSpec none,
      Map<String, Object> info) {
    command.parser().overwrittenOptionsAllowed(true).allowOptionsAsOptionParameters(true);
    // The first argument is at the top of the stack.
    for (int i = arguments.size() - 1; i >= 0; i--) {
      String word = arguments.get(i);
      OptionSpec option = command.optionsMap().get(word);
      if (word.equals("-o") && (i == 0 || !arguments.get(i - 1).matches(FORMAT))) {
        arguments.set(i, FindTerm.Kind.OR.word());
      } else if (option != null) {
        i -= option.arity().min();
      } else if (PRIMARY.matcher(word).matches()) {
        throw new ParameterException(command.commandLine(), "find does not support " + word);
      }
    }
    return false;
  }
}
