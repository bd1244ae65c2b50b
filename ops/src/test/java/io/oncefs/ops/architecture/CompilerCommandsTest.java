package io.oncefs.ops.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Java VM says nothing of a command for a method that was renamed: it only compiles longer. */
class CompilerCommandsTest {
  private static final Path COMMANDS = Path.of("packaging", "compiler-commands");
  private static final String NOT_INLINED = "dontinline ";
  private static final List<String> RELOCATIONS =
      List.of("", "io.grpc.netty.shaded.", "org.apache.ratis.thirdparty.");

  /** Those of the JDK differ with its version, and the tests run on any. */
  @Test
  void methodsOfOnceFsAndItsLibrariesExist() throws IOException {
    List<String> named =
        Files.readAllLines(COMMANDS).stream()
            .filter(line -> line.startsWith(NOT_INLINED))
            .map(line -> line.substring(NOT_INLINED.length()))
            .filter(pattern -> !pattern.startsWith("java."))
            .toList();
    assertFalse(named.isEmpty());
    assertEquals(List.of(), named.stream().filter(pattern -> !exists(pattern)).toList());
  }

  /** It would complain on the standard output, in front of what {@code oncefs cat} writes. */
  @Test
  void theJavaVmTakesThemWithoutAWord() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process vm =
        new ProcessBuilder(java, "-XX:CompileCommandFile=" + COMMANDS, "-version")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertEquals("", new String(vm.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    assertEquals(0, vm.waitFor());
  }

  private static boolean exists(String pattern) {
    String type = pattern.substring(0, pattern.indexOf("::"));
    String method = pattern.substring(pattern.indexOf("::") + 2).replace("*", ".*");
    return RELOCATIONS.stream()
        .flatMap(relocation -> methodsOf(type.replace("*", relocation)))
        .anyMatch(each -> each.getName().matches(method));
  }

  private static Stream<Method> methodsOf(String type) {
    try {
      ClassLoader loader = CompilerCommandsTest.class.getClassLoader();
      return Arrays.stream(Class.forName(type, false, loader).getDeclaredMethods());
    } catch (ClassNotFoundException notThere) {
      return Stream.empty();
    }
  }
}
