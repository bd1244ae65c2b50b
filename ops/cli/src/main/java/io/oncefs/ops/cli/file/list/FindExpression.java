package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.file.list.FindTerm.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Parses the terms of {@code find} with the precedence of find(1).
 *
 * <pre>
 * or      = and { "-or" and }
 * and     = operand { [ "-and" ] operand }
 * operand = "!" operand | "(" or ")" | test | action
 * </pre>
 */
final class FindExpression {
  /** Bounds the recursion. */
  private static final int NESTING_MAX = 500;

  private final Deque<FindTerm> terms;
  private final Primaries primaries;

  private FindExpression(List<FindTerm> terms, Primaries primaries) {
    this.terms = new ArrayDeque<>(terms);
    this.primaries = primaries;
  }

  /** An expression, or a part of one. */
  interface Node {
    boolean evaluate(FileInfo entry) throws IOException;
  }

  /** Builds the tests and actions. */
  interface Primaries {
    Node of(FindTerm term) throws CommandFailure, OnceFsException;
  }

  /** Parses a whole expression. The empty one always holds. */
  static Node parse(List<FindTerm> terms, Primaries primaries)
      throws CommandFailure, OnceFsException {
    FindExpression parser = new FindExpression(terms, primaries);
    Node root = terms.isEmpty() ? entry -> true : parser.or(0);
    if (!parser.terms.isEmpty()) {
      throw invalid("it has a ')' without a '('");
    }
    return root;
  }

  private Node or(int nesting) throws CommandFailure, OnceFsException {
    List<Node> operands = new ArrayList<>();
    do {
      operands.add(and(nesting));
    } while (accept(Kind.OR));
    return entry -> anyIs(true, operands, entry);
  }

  private Node and(int nesting) throws CommandFailure, OnceFsException {
    List<Node> operands = new ArrayList<>();
    do {
      operands.add(operand(nesting));
    } while (accept(Kind.AND) || !(terms.isEmpty() || isNext(Kind.OR) || isNext(Kind.CLOSE)));
    return entry -> !anyIs(false, operands, entry);
  }

  /** Evaluates the operands in order, until one has the result. */
  private static boolean anyIs(boolean result, List<Node> operands, FileInfo entry)
      throws IOException {
    for (Node each : operands) {
      if (each.evaluate(entry) == result) {
        return true;
      }
    }
    return false;
  }

  private Node operand(int nesting) throws CommandFailure, OnceFsException {
    if (nesting > NESTING_MAX) {
      throw invalid("it is nested more than " + NESTING_MAX + " deep");
    }
    if (terms.isEmpty()) {
      throw invalid("a test is missing at its end");
    }
    FindTerm term = terms.remove();
    return switch (term.kind()) {
      case AND, OR, CLOSE -> throw invalid("a test is missing before '" + term.kind().word() + "'");
      case NOT -> {
        Node negated = operand(nesting + 1);
        yield entry -> !negated.evaluate(entry);
      }
      case OPEN -> {
        Node group = or(nesting + 1);
        if (!accept(Kind.CLOSE)) {
          throw invalid("it has a '(' without a ')'");
        }
        yield group;
      }
      default -> primaries.of(term);
    };
  }

  private boolean isNext(Kind kind) {
    return !terms.isEmpty() && terms.element().kind() == kind;
  }

  private boolean accept(Kind kind) {
    boolean found = isNext(kind);
    if (found) {
      terms.remove();
    }
    return found;
  }

  private static CommandFailure invalid(String reason) {
    return new CommandFailure(
        ExitCode.USAGE, "the expression is invalid: " + reason, "oncefs find --help");
  }
}
