package io.oncefs.ops.cli.file.copy;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FileUpload;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.Progress;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.command.UriMasters;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.CreateOptions;
import io.oncefs.ops.cli.file.Destination;
import io.oncefs.ops.cli.file.Operands;
import io.oncefs.ops.cli.file.transfer.AbandonedUploads;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.TemporaryUpload;
import io.oncefs.ops.cli.file.transfer.Umasks;
import io.oncefs.ops.cli.file.transfer.Upload;
import io.oncefs.ops.cli.file.transfer.UploadedPrefix;
import io.oncefs.ops.cli.file.tree.ClusterTree;
import io.oncefs.ops.cli.file.tree.LocalTree;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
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

/** {@code put}: copies local files into the cluster. */
@Command(
    name = "put",
    description =
        "Copies local files into the cluster. A file appears only when it is complete. With"
            + " --writer, the file is written in place, and repeating the command verifies the"
            + " stored part and resumes the upload.",
    footer = {
      "oncefs put db.tar /backups",
      "oncefs put -r photos /backups",
      "oncefs put --writer upload db.tar /backups/db.tar"
    })
public final class PutCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private TreeOptions trees = new TreeOptions();
  @Mixin private CreateOptions creation = new CreateOptions();

  @Option(
      names = {"-f", "--force"},
      description = "Atomically replace an existing file. The old file goes to the trash.")
  private boolean force;

  @Option(
      names = "--writer",
      paramLabel = "NAME",
      description = "Upload as this named writer, which makes the upload resumable.")
  private @Nullable String writer;

  @Option(
      names = {"-P", "--no-dereference"},
      description =
          "With -r, store symbolic links so that get -r restores them, instead of copying what they"
              + " lead to.")
  private boolean keepLinks;

  @Parameters(
      index = "0",
      paramLabel = "LOCAL...",
      description = "The local files or directories, or - for standard input.")
  private String local = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "PATH",
      hideParamSyntax = true,
      converter = UriMasters.Last.class,
      description = "The new path, or a directory to copy them into.")
  private List<String> rest = List.of();

  private String path = "";

  @Override
  public Integer call() throws Exception {
    Operands operands = Operands.of(local, rest);
    TreeCopy.Options copyOptions = trees.with(force);
    NewFile newFile = creation.newFile();
    path = operands.target();
    if (!trees.recursive() && operands.sources().size() == 1) {
      putFile(newFile);
      return 0;
    }
    if (writer != null || operands.sources().contains(Streams.STANDARD)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--writer and standard input work only for one file, without -r");
    }
    try (OnceFs fs = cluster.connect()) {
      new TreeCopy(
              new LocalTree(!keepLinks),
              new ClusterTree(fs, newFile, false),
              copyOptions,
              options::say)
          .run(operands.sources(), path, options.output());
    }
    return 0;
  }

  private void putFile(NewFile newFile) throws IOException, CommandFailure {
    if (!local.equals(Streams.STANDARD) && Files.isDirectory(Path.of(local))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "local " + local + " is a directory, not a file",
          "oncefs put -r " + ShellQuote.of(local) + " " + ShellQuote.of(path));
    }
    if (force && writer != null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--force and --writer cannot be combined: --force replaces the file, and --writer resumes"
              + " it",
          overwriteCommand());
    }
    try (InputStream in = Streams.source(local);
        OnceFs fs = cluster.connect()) {
      boolean piped = local.equals(Streams.STANDARD);
      long size = piped ? -1 : Files.size(Path.of(local));
      path =
          Destination.resolve(
              fs, path, piped ? null : String.valueOf(Path.of(local).getFileName()));
      if (writer == null) {
        requireAvailableTarget(fs);
      }
      Upload upload;
      try (Progress progress = Progress.ofBytes("put " + path, size)) {
        upload =
            writer == null
                ? uploadAtomically(fs, in, newFile, progress)
                : uploadResumably(fs, in, writer, progress);
      }
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("path", path);
      result.put("length", upload.length());
      result.put("records", upload.records());
      result.put("resumedAt", upload.resumedAt());
      result.put("sha256", upload.sha256());
      options.output().print(result);
      reportAbandonedUploads(fs);
    }
  }

  private void reportAbandonedUploads(OnceFs fs) {
    try {
      AbandonedUploads.beside(fs, path).report(options);
    } catch (NotFound moved) {
      // A consumer has already moved the file. The next upload reports any abandoned ones.
      return;
    } catch (OnceFsException failure) {
      options.say("copied, but could not check for abandoned uploads: " + failure.getMessage());
    }
  }

  private void requireAvailableTarget(OnceFs fs) throws OnceFsException, CommandFailure {
    try {
      if (fs.stat(path).directory()) {
        throw new CommandFailure(ExitCode.USAGE, path + " is a directory");
      }
      if (!force) {
        throw new CommandFailure(ExitCode.EXISTS, path + " exists", overwriteCommand());
      }
    } catch (NotFound expected) {
      return;
    }
  }

  private String overwriteCommand() {
    return "oncefs put --force " + ShellQuote.of(local) + " " + ShellQuote.of(path);
  }

  private String newPathCommand(String name) {
    return "oncefs put --writer "
        + ShellQuote.of(name)
        + " "
        + ShellQuote.of(local)
        + " "
        + ShellQuote.of(path + ".new");
  }

  private Upload uploadResumably(OnceFs fs, InputStream in, String name, Progress progress)
      throws IOException, CommandFailure {
    creation.prepare(fs, path, Umasks.ofLocal(local));
    try (Appender appender = fs.appender(path).writer(name).open();
        UploadedPrefix stored =
            UploadedPrefix.of(
                fs,
                path,
                appender,
                new UploadedPrefix.Remedies(overwriteCommand(), newPathCommand(name)))) {
      Upload upload = Upload.stream(appender, in, stored, progress);
      upload.requireLength(fs, path, stored);
      FileInfo file = fs.stat(path);
      fs.endRecord(file);
      // The last record may have filled its chunk, whose primary then opens another one.
      fs.seal(file.id());
      fs.seal(file.id());
      return upload;
    }
  }

  private Upload uploadAtomically(OnceFs fs, InputStream in, NewFile newFile, Progress progress)
      throws IOException {
    MessageDigest digest = Streams.sha256();
    int umask = Umasks.ofLocal(local);
    if (force
        && umask != 0
        && NewFile.permissionsAt(fs, path).filter(old -> (old.mode() & umask) != 0).isPresent()) {
      options.say(
          "the new "
              + path
              + " gets a narrower mode, because "
              + local
              + " is private; oncefs chmod can share it");
    }
    FileUpload upload = newFile.withUmask(umask).at(fs, path).overwrite(force).upload();
    FileInfo file =
        new TemporaryUpload(upload, path, options::say)
            .put(new DigestInputStream(Streams.reporting(in, progress), digest));
    return Upload.of(file, digest);
  }
}
