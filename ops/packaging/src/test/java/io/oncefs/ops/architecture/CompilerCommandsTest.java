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

/** The JVM silently ignores a compiler command for a method that was renamed. */
class CompilerCommandsTest {
  private static final Path COMMANDS = Path.of("compiler-commands");
  private static final String NOT_INLINED = "dontinline ";
  private static final List<String> RELOCATIONS =
      List.of("", "io.grpc.netty.shaded.", "org.apache.ratis.thirdparty.");

  /** Methods of the JDK are left out, because they differ between its versions. */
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

  /** A JVM warning would go to standard output and corrupt the output of {@code oncefs cat}. */
  @Test
  void theJvmAcceptsThemSilently() throws Exception {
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
    } catch (ClassNotFoundException notFound) {
      return Stream.empty();
    }
  }
}
