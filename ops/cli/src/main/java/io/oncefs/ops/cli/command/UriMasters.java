package io.oncefs.ops.cli.command;

import io.oncefs.common.config.MasterList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The masters that the {@code oncefs://} URIs of a command line name.
 *
 * @param authorities the masters of each URI that names some
 * @param mixed whether there is also a path that names none, and so means the configured cluster
 */
public record UriMasters(List<String> authorities, boolean mixed) {
  /** Looks at every argument that is converted by {@link ClusterPath}. */
  public static UriMasters of(CommandSpec command) {
    List<String> all = typedPaths(command).stream().map(ClusterPath::authority).toList();
    return new UriMasters(
        all.stream().filter(each -> !each.isEmpty()).distinct().toList(), all.contains(""));
  }

  /** Returns the cluster paths of a command line as they were typed. */
  public static List<String> typedPaths(CommandSpec command) {
    return command.args().stream()
        .filter(each -> Stream.of(each.converters()).anyMatch(ClusterPath.class::isInstance))
        .flatMap(UriMasters::clusterPaths)
        .toList();
  }

  /** Marks a list of operands in which only the last one is a cluster path. */
  public static final class Last extends ClusterPath {
    @Override
    public String convert(String typed) {
      return typed;
    }
  }

  /** Marks a list of operands in which all but the last one are cluster paths. */
  public static final class AllButLast extends ClusterPath {
    @Override
    public String convert(String typed) {
      return typed;
    }
  }

  /** Marks a list of operands in which the first of each pair is a cluster path. */
  public static final class Pairs extends ClusterPath {
    @Override
    public String convert(String typed) {
      return typed;
    }
  }

  private static Stream<String> clusterPaths(ArgSpec argument) {
    List<String> values = argument.originalStringValues();
    int last = Math.max(0, values.size() - 1);
    if (argument.converters()[0] instanceof Pairs) {
      return IntStream.range(0, values.size()).filter(i -> i % 2 == 0).mapToObj(values::get);
    }
    if (argument.converters()[0] instanceof Last) {
      return values.stream().skip(last);
    }
    return values.stream().limit(argument.converters()[0] instanceof AllButLast ? last : last + 1);
  }

  /** Returns the masters of the first URI, or the empty string if there is none. */
  public String first() {
    return authorities.isEmpty() ? "" : authorities.get(0);
  }

  /** Fails unless each URI names at least one of the masters that the command will use. */
  public void requireAmong(String masters) throws CommandFailure {
    for (String each : authorities) {
      if (Collections.disjoint(addresses(each), addresses(masters))) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "a command works on one cluster, but this one names both " + each + " and " + masters,
            "write every path as a URI with the same masters, and leave out --masters");
      }
    }
  }

  private static List<String> addresses(String masters) {
    return MasterList.parse(masters).stream().map(MasterList::withPort).toList();
  }
}
