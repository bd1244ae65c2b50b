package io.oncefs.ops.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits how deeply the mirror nests callbacks, which are lambdas and anonymous classes. */
class CallbackNestingTest {
  private static final int DEPTH_MAX = 2;

  @Test
  void noStatementOfTheMirrorIsInMoreThanTwoCallbacks() throws IOException {
    Path root = Path.of("../..");
    assertEquals(
        List.of(),
        tooDeep(root.resolve("client/api/src/main/java/io/oncefs/client/mirror")),
        "these callbacks should become methods");
  }

  @Test
  void lambdasAndAnonymousClassesCountButChainsAndNamedClassesDoNot(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("Sample.java"),
        """
        class Sample {
          Object two = f(a -> f(b -> 1).f(c -> 2)).f(d -> 3);
          Object three = f(a -> f(b -> f(c -> 1)));
          Object around = new Object() { Object inner = f(a -> f(b -> 1)); };
          Object within = f(a -> f(b -> new Object() { void run() { f(); } }));
          class Named { Object two = f(a -> f(b -> new Object())); }
        }
        """);
    assertEquals(List.of("Sample.java:3", "Sample.java:4", "Sample.java:5"), tooDeep(directory));
  }

  /** Returns the file and the line of each callback that is the first to exceed the limit. */
  private static List<String> tooDeep(Path directory) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();
    List<String> places = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(directory);
        StandardJavaFileManager files =
            compiler.getStandardFileManager(errors, Locale.ROOT, StandardCharsets.UTF_8)) {
      List<Path> sources =
          paths.filter(each -> each.toString().endsWith(".java")).sorted().toList();
      assertFalse(sources.isEmpty());
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  errors,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        DepthScanner scanner = new DepthScanner();
        scanner.scan(unit, 0);
        for (Tree each : scanner.tooDeep) {
          long start = Trees.instance(task).getSourcePositions().getStartPosition(unit, each);
          places.add(
              Path.of(unit.getSourceFile().toUri()).getFileName()
                  + ":"
                  + unit.getLineMap().getLineNumber(start));
        }
      }
    }
    assertEquals(List.of(), errors.getDiagnostics());
    return places;
  }

  private static final class DepthScanner extends TreeScanner<Void, Integer> {
    final List<Tree> tooDeep = new ArrayList<>();

    @Override
    public Void visitLambdaExpression(LambdaExpressionTree lambda, Integer depth) {
      return super.visitLambdaExpression(lambda, enter(lambda, depth));
    }

    @Override
    public Void visitClass(ClassTree type, Integer depth) {
      return super.visitClass(
          type, type.getSimpleName().length() == 0 ? enter(type, depth) : depth);
    }

    private int enter(Tree callback, int depth) {
      if (depth == DEPTH_MAX) {
        tooDeep.add(callback);
      }
      return depth + 1;
    }
  }
}
