package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.TreeWalk;
import io.oncefs.protocol.security.Permission;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ls}: lists files and directories. */
@Command(
    name = "ls",
    description = "Lists directories, or shows files.",
    footer = {"oncefs ls /logs", "oncefs ls -lRh /logs", "oncefs ls '/logs/*.log' -o json"})
public final class ListCommand implements Callable<Integer> {
  /** The number of entries whose permissions are requested together. */
  private static final int BATCH_ENTRIES = 1_000;

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Option(
      names = {"-l", "--long"},
      description =
          "Also show the mode, owner, group, id, replication, chunk size, first offset and whether"
              + " a file is finished.")
  private boolean detailed;

  @Option(
      names = {"-R", "--recursive"},
      description = "List subdirectories too.")
  private boolean recursive;

  @Option(
      names = {"-d", "--directory"},
      description = "Show directories themselves, not their contents.")
  private boolean itself;

  @Option(
      names = {"-a", "-A", "--all"},
      description = "Accepted for compatibility. Names that begin with a dot are always listed.")
  @SuppressWarnings("UnusedVariable")
  private boolean all;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Files, directories or globs. Default: /.")
  private List<String> paths = List.of("/");

  @Override
  public Integer call() throws Exception {
    InexactLengths inexact = new InexactLengths();
    PathFailures failures = new PathFailures();
    GridPrinter rows = options.output().pages(columns());
    int depthMax = itself ? 0 : recursive ? Integer.MAX_VALUE : 1;
    List<FileInfo> batch = new ArrayList<>();
    try (OnceFs fs = cluster.connect()) {
      TreeWalk.Visitor visitor =
          (each, depth) -> {
            if (depth > 0 || itself || !each.directory()) {
              inexact.check(each);
              batch.add(each);
              if (batch.size() == BATCH_ENTRIES) {
                print(fs, batch, rows);
              }
            }
          };
      for (String path : Globs.expand(fs, paths)) {
        TreeWalk.walk(fs, path, depthMax, failures, visitor);
      }
      print(fs, batch, rows);
      if (failures.count() == 0 || !rows.isEmpty()) {
        rows.end();
      }
    }
    inexact.report(options);
    failures.throwIfAny();
    return 0;
  }

  private static Map<String, FilePermissions> permissionsOf(OnceFs fs, List<FileInfo> entries)
      throws OnceFsException {
    try {
      return fs.permissionsOf(entries.stream().map(FileInfo::path).toList());
    } catch (InvalidArgument tooLong) {
      // The first release could move an entry to a path that cannot be named.
      return Map.of();
    }
  }

  /** Prints the entries, and empties the batch. */
  private void print(OnceFs fs, List<FileInfo> batch, GridPrinter rows) throws OnceFsException {
    List<FileInfo> entries = List.copyOf(batch);
    batch.clear();
    Map<String, FilePermissions> permissions = detailed ? permissionsOf(fs, entries) : Map.of();
    entries.forEach(each -> rows.row(cells(each, permissions.get(each.path()))));
  }

  /** Scripts select the columns of plain output by number, so newer columns come last there. */
  private int permissionsIndex(int otherColumns) {
    return options.output().format() == Output.Format.plain ? otherColumns : 1;
  }

  private String[] columns() {
    List<String> columns = new ArrayList<>(List.of("type", "length", "chunks"));
    if (detailed) {
      columns.addAll(List.of("id", "replication", "chunkBytes", "firstOffset", "finished"));
    }
    columns.addAll(List.of("modified", "path"));
    if (detailed) {
      columns.addAll(permissionsIndex(columns.size()), List.of("mode", "owner", "group"));
    }
    return columns.toArray(String[]::new);
  }

  private @Nullable Object[] cells(FileInfo each, @Nullable FilePermissions permissions) {
    boolean file = !each.directory();
    List<@Nullable Object> cells = new ArrayList<>();
    cells.add(file ? "file" : "dir");
    cells.add(file && each.lengthExact() ? sizes.cell(each.length(), options) : null);
    cells.add(file ? each.chunks() : null);
    if (detailed) {
      cells.add(each.id());
      cells.add(file ? each.replication() : null);
      cells.add(file ? sizes.cell(each.chunkBytes(), options) : null);
      cells.add(file ? sizes.cell(each.firstOffset(), options) : null);
      cells.add(file ? each.finished() : null);
    }
    cells.add(Instant.ofEpochMilli(each.modifiedMillis()).toString());
    cells.add(each.path());
    if (detailed) {
      int index = permissionsIndex(cells.size());
      cells.add(index, permissions == null ? null : mode(permissions.mode()));
      cells.add(
          index + 1,
          permissions == null || permissions.owner().isEmpty() ? null : permissions.owner());
      cells.add(
          index + 2,
          permissions == null || permissions.group().isEmpty() ? null : permissions.group());
    }
    return cells.toArray();
  }

  /** A table has the letters of ls(1). Programs get the octal number, which chmod accepts. */
  private String mode(int mode) {
    if (options.output().format() != Output.Format.table) {
      return String.format(Locale.ROOT, "%04o", mode);
    }
    char[] letters = "rwxrwxrwx".toCharArray();
    int last = letters.length - 1;
    for (int i = 0; i <= last; i++) {
      letters[i] = (mode & (1 << (last - i))) == 0 ? '-' : letters[i];
    }
    if ((mode & Permission.STICKY) != 0) {
      letters[last] = letters[last] == 'x' ? 't' : 'T';
    }
    return new String(letters);
  }
}
