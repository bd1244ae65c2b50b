package io.oncefs.compat;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import java.util.List;
import java.util.Optional;
import javax.lang.model.element.ExecutableElement;

/**
 * A call of a method or a constructor in the source, or a reference to one.
 *
 * @param name the simple name of the declaring class and that of the method, as in {@code Map.put}
 *     or {@code TreeMap.<init>}
 */
public record Call(TreePath path, ExecutableElement method, String name) {

  /** Returns the call that a node is, if it is one. */
  public static Optional<Call> at(Sources sources, TreePath path) {
    Tree node = path.getLeaf();
    boolean calls =
        node instanceof MethodInvocationTree
            || node instanceof NewClassTree
            || node instanceof MemberReferenceTree;
    return calls && sources.element(path) instanceof ExecutableElement method
        ? Optional.of(
            new Call(
                path,
                method,
                method.getEnclosingElement().getSimpleName() + "." + method.getSimpleName()))
        : Optional.empty();
  }

  /** Whether the name matches a regular expression. */
  public boolean is(String pattern) {
    return name.matches(pattern);
  }

  /** Returns the arguments. A method reference has none. */
  public List<TreePath> arguments() {
    List<? extends ExpressionTree> arguments = List.of();
    if (path.getLeaf() instanceof MethodInvocationTree invocation) {
      arguments = invocation.getArguments();
    } else if (path.getLeaf() instanceof NewClassTree creation) {
      arguments = creation.getArguments();
    }
    return arguments.stream().map(each -> new TreePath(path, each)).toList();
  }

  public TreePath argument(int index) {
    List<TreePath> arguments = arguments();
    assertTrue(index < arguments.size(), () -> "Cannot see the arguments of " + path.getLeaf());
    return arguments.get(index);
  }

  /** Returns the expression before the method's name, if there is one. */
  public Optional<TreePath> receiver() {
    if (path.getLeaf() instanceof MemberReferenceTree reference) {
      return Optional.of(new TreePath(path, reference.getQualifierExpression()));
    }
    return path.getLeaf() instanceof MethodInvocationTree invocation
            && invocation.getMethodSelect() instanceof MemberSelectTree select
        ? Optional.of(new TreePath(new TreePath(path, select), select.getExpression()))
        : Optional.empty();
  }
}
