package io.oncefs.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.Elements;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Holds the syntax trees of source files, with the names and types that the compiler resolved. */
public final class Sources implements AutoCloseable {
  private final StandardJavaFileManager files;
  private final Trees trees;
  private final Elements elements;
  private final List<TreePath> units = new ArrayList<>();
  private final Map<Element, TreePath> declarations = new HashMap<>();

  /** Analyzes the files below these directories against the test's class path. */
  public Sources(List<Path> directories) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (Path directory : directories) {
      try (Stream<Path> below = Files.walk(directory)) {
        below.filter(each -> each.toString().endsWith(".java")).sorted().forEach(paths::add);
      }
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
    files = compiler.getStandardFileManager(problems, Locale.ROOT, UTF_8);
    JavacTask task =
        (JavacTask)
            compiler.getTask(
                null,
                files,
                problems,
                List.of("-proc:none"),
                null,
                files.getJavaFileObjectsFromPaths(paths));
    trees = Trees.instance(task);
    elements = task.getElements();
    task.parse().forEach(unit -> units.add(new TreePath(unit)));
    task.analyze();
    assertEquals(
        List.of(),
        problems.getDiagnostics().stream()
            .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
            .toList());
    for (TreePath unit : units) {
      for (TreePath each : nodes(unit)) {
        Tree node = each.getLeaf();
        if (node instanceof ClassTree
            || node instanceof MethodTree
            || node instanceof VariableTree) {
          declarations.put(element(each), each);
        }
      }
    }
  }

  /** Returns a node and all nodes below it, in the order of the source. */
  public static List<TreePath> nodes(TreePath top) {
    List<TreePath> nodes = new ArrayList<>(List.of(top));
    new TreePathScanner<Void, Void>() {
      @Override
      public Void scan(Tree node, Void unused) {
        if (node != null) {
          nodes.add(new TreePath(getCurrentPath(), node));
        }
        return super.scan(node, null);
      }
    }.scan(top, null);
    return nodes;
  }

  /** Returns the files of a package and of the packages below it. */
  public List<TreePath> unitsIn(String name) {
    return units.stream()
        .filter(each -> (each.getCompilationUnit().getPackageName() + ".").startsWith(name + "."))
        .toList();
  }

  /** Returns what a node declares or refers to, or null. */
  public Element element(TreePath node) {
    return trees.getElement(node);
  }

  public TypeMirror type(TreePath expression) {
    return trees.getTypeMirror(expression);
  }

  public Elements elements() {
    return elements;
  }

  /** Returns the declaration of a class, method or variable, if these sources have it. */
  public Optional<TreePath> declaration(Element element) {
    return Optional.ofNullable(declarations.get(element));
  }

  /** Describes a node and its place, for a message. */
  public String describe(TreePath node) {
    CompilationUnitTree unit = node.getCompilationUnit();
    long start = trees.getSourcePositions().getStartPosition(unit, node.getLeaf());
    return "%s:%d: %s"
        .formatted(
            unit.getSourceFile().getName(), unit.getLineMap().getLineNumber(start), node.getLeaf());
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
