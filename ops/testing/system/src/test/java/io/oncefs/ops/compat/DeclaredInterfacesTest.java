package io.oncefs.ops.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.typesafe.config.ConfigFactory;
import io.oncefs.compat.JavaApi;
import io.oncefs.compat.Listing;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.wire.proto.ChunkCall;
import io.oncefs.wire.proto.MasterCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** What the code declares for programs to use is listed, and is not removed without notice. */
class DeclaredInterfacesTest {

  @Test
  void javaApi() throws Exception {
    assertCompatible(
        "java-api",
        JavaApi.of("io.oncefs.client", "io.oncefs.client.metrics", "io.oncefs.client.nio"));
  }

  @Test
  void storageSpi() throws Exception {
    assertCompatible(
        "storage-spi", JavaApi.of("io.oncefs.chunk.store", "io.oncefs.chunk.store.codec"));
  }

  private static void assertCompatible(String name, List<String> api) throws Exception {
    Listing listing = Listing.named(name);
    Set<String> listed = listing.lines();
    List<String> newlyRequired =
        api.stream()
            .filter(line -> line.contains(JavaApi.REQUIRED) && !listed.contains(line))
            .filter(line -> listed.contains(line.split(" ", 2)[0] + " can be extended"))
            .toList();
    assertEquals(List.of(), newlyRequired, "Existing implementations lack these: add a default.");
    listing.assertMatches(api);
  }

  @Test
  void commandsFlagsAndExitCodes() throws Exception {
    List<String> lines = new ArrayList<>();
    describe(CommandResult.allCommands().getCommandSpec(), "oncefs", lines);
    for (ExitCode code : ExitCode.values()) {
      lines.add("exit " + code.number() + " " + code);
    }
    Listing.named("cli").assertMatches(lines);
  }

  private static void describe(CommandSpec command, String name, List<String> lines) {
    lines.add(name);
    for (OptionSpec option : command.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        for (String flag : option.names()) {
          describe(option, name + " " + flag + (option.arity().max() > 0 ? " VALUE" : ""), lines);
        }
      }
    }
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      describe(parameter, name + " ARGUMENT-" + (parameter.index().min() + 1), lines);
    }
    command
        .subcommands()
        .forEach((verb, sub) -> describe(sub.getCommandSpec(), name + " " + verb, lines));
  }

  private static void describe(ArgSpec argument, String name, List<String> lines) {
    lines.add(name);
    if (!argument.required()) {
      lines.add(name + " is optional");
    }
    if (argument.type().isEnum()) {
      for (Object value : argument.type().getEnumConstants()) {
        lines.add(name + " accepts " + value.toString().toLowerCase(Locale.ROOT));
      }
    }
  }

  @Test
  void configurationKeys() throws Exception {
    Listing.named("config")
        .assertMatches(
            ConfigFactory.parseResources("reference.conf")
                .resolve()
                .withOnlyPath("oncefs")
                .entrySet()
                .stream()
                .map(entry -> entry.getKey())
                .toList());
  }

  @Test
  void helmValues() throws Exception {
    Listing.named("helm").assertMatches(HelmValues.lines());
  }

  @Test
  void wireMessages() throws Exception {
    List<String> lines = new ArrayList<>();
    Stream.of(ChunkCall.getDescriptor(), MasterCall.getDescriptor())
        .forEach(message -> describe(message.getFile(), lines));
    Listing.named("wire").assertMatches(lines);
  }

  private static void describe(FileDescriptor file, List<String> lines) {
    file.getDependencies().forEach(each -> describe(each, lines));
    file.getMessageTypes().forEach(each -> describe(each, lines));
    file.getEnumTypes().forEach(each -> describe(each, lines));
    for (ServiceDescriptor service : file.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        lines.add(
            "%s(%s%s): %s%s"
                .formatted(
                    method.getFullName(),
                    method.isClientStreaming() ? "stream " : "",
                    method.getInputType().getName(),
                    method.isServerStreaming() ? "stream " : "",
                    method.getOutputType().getName()));
      }
    }
  }

  private static void describe(Descriptor message, List<String> lines) {
    lines.add(message.getFullName());
    message.getNestedTypes().forEach(each -> describe(each, lines));
    message.getEnumTypes().forEach(each -> describe(each, lines));
    for (FieldDescriptor field : message.getFields()) {
      String type =
          switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
          };
      lines.add(
          "%s = %d: %s%s%s"
              .formatted(
                  field.getFullName(),
                  field.getNumber(),
                  field.isRepeated() ? "repeated " : "",
                  type,
                  field.getContainingOneof() == null
                      ? ""
                      : " in " + field.getContainingOneof().getName()));
    }
  }

  private static void describe(EnumDescriptor type, List<String> lines) {
    type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
  }
}
