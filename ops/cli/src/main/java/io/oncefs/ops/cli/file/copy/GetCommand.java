package io.oncefs.ops.cli.file.copy;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.Progress;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.command.StandardOutput;
import io.oncefs.ops.cli.command.UriMasters;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Operands;
import io.oncefs.ops.cli.file.transfer.AtomicLocalFile;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.transfer.ReadableBytes;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Umasks;
import io.oncefs.ops.cli.file.tree.ClusterTree;
import io.oncefs.ops.cli.file.tree.LocalTree;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code get}: copies files from the cluster to the local disk. */
@Command(
    name = "get",
    description =
        "Copies files from the cluster to the local disk. All checksums are verified, and a"
            + " local file appears only when it is complete.",
    footer = {"oncefs get /backups/db.tar db.tar", "oncefs get -r /backups/photos"})
public final class GetCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private TreeOptions trees = new TreeOptions();

  @Option(
      names = {"-f", "--force"},
      description =
          "Overwrite an existing local file, or the target of a link, keeping its permissions as"
              + " far as the source grants them.")
  private boolean force;

  @Parameters(
      index = "0",
      paramLabel = "PATH...",
      converter = ClusterPath.AsTyped.class,
      description = "The files, directories or globs in the cluster.")
  private String path = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "[LOCAL]",
      hideParamSyntax = true,
      converter = UriMasters.AllButLast.class,
      description =
          "A local file or directory, or - for standard output. Default: the current directory.")
  private List<String> rest = List.of();

  private @Nullable String local;

  @Override
  public Integer call() throws Exception {
    Operands operands = Operands.of(path, rest.isEmpty() ? List.of(".") : rest);
    TreeCopy.Options copyOptions = trees.with(force);
    local = rest.isEmpty() ? null : operands.target();
    try (OnceFs fs = cluster.connect()) {
      List<String> sources = operands.expandForCopy(fs);
      if (trees.recursive() || sources.size() > 1) {
        if (Streams.STANDARD.equals(local)) {
          throw new CommandFailure(
              ExitCode.USAGE, "standard output takes one file, without -r", "oncefs cat --help");
        }
        new TreeCopy(
                new ClusterTree(fs, NewFile.DEFAULT, false),
                new LocalTree(false),
                copyOptions,
                options::say)
            .run(sources, operands.target(), options.output());
        return 0;
      }
      path = ClusterPath.normalize(sources.get(0));
      Path target = target();
      if (Streams.STANDARD.equals(local) || StandardOutput.isAt(target)) {
        copy(fs, new StandardOutput());
        return 0;
      }
      if (Files.isDirectory(target)) {
        // If the source is a directory too, report that error instead.
        fs.length(path);
        throw new CommandFailure(ExitCode.USAGE, "local " + target + " is a directory");
      }
      if (Files.exists(target) && !Files.isRegularFile(target)) {
        // A device or a pipe is written to, and never replaced.
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
          options.output().print(copy(fs, out));
        }
        return 0;
      }
      if (Files.exists(target) && !force) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "local file " + target + " exists",
            "oncefs get --force " + ShellQuote.of(path) + " " + ShellQuote.of(target));
      }
      if (Files.isSymbolicLink(target) && !Files.exists(target)) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "local " + target + " is a broken link",
            "ls -l " + ShellQuote.of(target.toString()));
      }
      Path parent = target.toAbsolutePath().getParent();
      if (parent != null && !Files.isDirectory(parent)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "no such local directory: " + parent,
            "mkdir -p " + ShellQuote.of(parent.toString()));
      }
      options.output().print(fetch(fs, target));
    }
    return 0;
  }

  private Path target() throws NotDirectoryException {
    String name = ClusterPath.name(path);
    if (local == null || local.equals(Streams.STANDARD)) {
      return Path.of(local == null ? name : local);
    }
    Path typed = Path.of(local);
    if (Files.isDirectory(typed)) {
      return typed.resolve(name);
    }
    if (!ClusterPath.namesDirectory(local)) {
      return typed;
    }
    if (Files.exists(typed)) {
      throw new NotDirectoryException(typed.toString());
    }
    return typed.resolve(name);
  }

  private Map<String, Object> fetch(OnceFs fs, Path target) throws IOException {
    int umask = Umasks.ofCluster(fs.permissionsForCopy(path, "/"), false);
    try (AtomicLocalFile file = AtomicLocalFile.begin(target, umask)) {
      Map<String, Object> result = copy(fs, file.out());
      if (force) {
        file.replace();
      } else {
        file.create();
      }
      result.put("local", target.toString());
      return result;
    }
  }

  /**
   * Copies the file as it was when opened. The path may refer to another file by then, so the stat
   * affects only the progress bar and a warning.
   */
  private Map<String, Object> copy(OnceFs fs, OutputStream out) throws IOException {
    MessageDigest digest = Streams.sha256();
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("path", path);
    FileInfo file = fs.stat(path);
    try (Progress progress = Progress.ofBytes("get " + path, ReadableBytes.of(file));
        InputStream in = fs.open(path)) {
      result.put("length", Streams.copy(in, out, Long.MAX_VALUE, digest, progress));
    }
    result.put("sha256", Streams.hex(digest));
    if (file.firstOffset() > 0) {
      options.say(ReadableBytes.trimWarning(file));
    }
    return result;
  }
}
