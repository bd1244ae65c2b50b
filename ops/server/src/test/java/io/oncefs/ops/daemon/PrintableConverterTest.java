package io.oncefs.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrintableConverterTest {
  @Test
  void aServersLogEscapesMessagesAndExceptions(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("log");
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.putProperty("oncefs.log.file", file.toString());
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(getClass().getResource("/logback-file.xml"));
    String name = "/a" + (char) 0x202e + (char) 0x1b;
    context.getLogger("test").info("one {}\ntwo", name, new IllegalStateException(name));
    context.stop();

    List<String> lines = Files.readAllLines(file);
    assertTrue(lines.get(0).endsWith("test - one /a\\u202e\\u001b"), lines.get(0));
    assertEquals(
        List.of("  two", "  java.lang.IllegalStateException: /a\\u202e\\u001b"),
        lines.subList(1, 3));
    assertEquals(1, lines.stream().filter(line -> !line.startsWith(" ")).count());
  }
}
