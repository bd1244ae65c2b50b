package io.oncefs.ops.cli.file.copy;

import io.oncefs.client.AppendCondition;
import io.oncefs.client.Appender;
import io.oncefs.client.AppenderBuilder;
import io.oncefs.client.OnceFs;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.command.RowPrinter;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.CreateOptions;
import io.oncefs.ops.cli.file.follow.CopyMode;
import io.oncefs.ops.cli.file.follow.LogFollower;
import io.oncefs.ops.cli.file.follow.LogGlob;
import io.oncefs.ops.cli.file.follow.Shipment;
import io.oncefs.ops.cli.file.transfer.AppendFeed;
import io.oncefs.ops.cli.file.transfer.AppendReport;
import io.oncefs.ops.cli.file.transfer.LineRecords;
import io.oncefs.ops.cli.file.transfer.SequencedSender;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Umasks;
import io.oncefs.ops.text.Counted;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code append}: appends a local file or standard input exactly once. */
@Command(
    name = "append",
    description =
        "Appends a local file or standard input exactly once. It prints the offset of each record."
            + " With --writer and --sequence, repeating the command adds nothing and prints the"
            + " same offsets, marked as duplicates.",
    footer = {
      "date | oncefs append /log",
      "oncefs append /log events.txt --lines --writer me --sequence 1",
      "oncefs append /logs/app --follow /var/log/app.log",
      "oncefs append /logs/all --follow '/var/log/app/*.log' --quiet"
    })
public final class AppendCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private CreateOptions creation = new CreateOptions();

  @Option(
      names = {"-l", "--lines"},
      description =
          "Append each line, including its newline, as a separate record. With --sequence, an"
              + " unterminated last line is rejected, because it may be incomplete.")
  private boolean lines;

  @Option(
      names = "--writer",
      paramLabel = "NAME",
      description =
          "The writer's name, which keeps its sequence number across restarts. Add --sequence to"
              + " make the command safe to repeat.")
  private @Nullable String writer;

  @Option(
      names = "--sequence",
      paramLabel = "N",
      description =
          "Sequence number of the first record; later records count up from it. Requires --writer.")
  private @Nullable Long sequence;

  @Option(names = "--no-create", description = "Exit with 3 if PATH does not exist.")
  private boolean noCreate;

  @Option(
      names = "--if-length",
      paramLabel = "BYTES",
      description =
          "Append one record only if the file has this length, and otherwise exit with 5.")
  private @Nullable Long ifLength;

  @Option(
      names = "--follow",
      paramLabel = "LOG",
      description =
          "Keep appending the complete lines of this local log as it grows, also after it is"
              + " rotated or truncated. A restart continues where the last run ended. The default"
              + " writer is named after this host and the log's path. LOG may be a quoted glob, and"
              + " need not exist yet.")
  private @Nullable Path log;

  @Option(
      names = "--once",
      description =
          "With --follow, exit at the end of the log; with 1 if lines may be missing, and with 3 if"
              + " there is no log.")
  private boolean once;

  @Option(
      names = {"-q", "--quiet"},
      description = "Print only warnings and errors.")
  private boolean quiet;

  @Option(
      names = "--rotated-dir",
      paramLabel = "DIR",
      description = "With --follow, also look for rotated copies here, as for logrotate's olddir.")
  private List<Path> rotatedDirectories = new ArrayList<>();

  @Option(
      names = "--copies",
      paramLabel = "KIND",
      description =
          "With --follow, how to read a log that begins with the content of its last copy:"
              + " distinct if every rotation empties the log, cumulative for logrotate's copy."
              + " Default: auto.")
  private @Nullable CopyMode copies;

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "The file to append to. It is created if it does not exist.")
  private String path = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The local file to append. Default: - (standard input).")
  private String local = Streams.STANDARD;

  @Override
  public Integer call() throws Exception {
    var _ = creation.newFile();
    if (ifLength != null) {
      RangeCheck.check("--if-length", ifLength, 0, Long.MAX_VALUE);
      if (lines || log != null) {
        throw new CommandFailure(
            ExitCode.USAGE, "--if-length cannot be combined with --lines or --follow");
      }
    }
    if (log != null) {
      follow(log);
      return 0;
    }
    if (once) {
      throw new CommandFailure(ExitCode.USAGE, "--once requires --follow");
    }
    if (copies != null || !rotatedDirectories.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "--copies and --rotated-dir require --follow");
    }
    if (sequence != null && writer == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--sequence requires --writer",
          "oncefs append " + ShellQuote.of(path) + " --writer NAME --sequence " + sequence);
    }
    if (sequence != null) {
      // Check first, because opening the writer fences any appender that is using it.
      RangeCheck.check("--sequence", sequence, 1, Appender.SEQUENCE_MAX);
    }
    try (InputStream in = Streams.source(local)) {
      LineRecords records = lines ? new LineRecords(in, sequence != null) : null;
      // Read first, so that oversized input does not leave an empty file behind.
      byte[] first = records == null ? readSingleRecord(in) : records.next();
      try (OnceFs fs = cluster.connectToCreate();
          Appender appender = open(fs);
          RowPrinter rows = acknowledgements()) {
        printAll(AppendFeed.start(prepend(first, records), sender(appender)), rows);
      }
    }
    return 0;
  }

  private void follow(Path file) throws IOException, CommandFailure, InterruptedException {
    if (sequence != null || !local.equals(Streams.STANDARD)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--follow cannot be combined with --sequence or FILE; quote a glob for the shell");
    }
    for (Path each : rotatedDirectories) {
      if (Files.exists(each) && !Files.isDirectory(each)) {
        throw new CommandFailure(ExitCode.USAGE, "local " + each + " is not a directory");
      }
    }
    LogGlob logs = new LogGlob(file, rotatedDirectories);
    if (once && !logs.matchesAnything()) {
      throw new NoSuchFileException(file.toString());
    }
    try (OnceFs fs = cluster.connectToCreate();
        RowPrinter rows = acknowledgements()) {
      prepare(fs);
      CopyMode mode = copies == null ? CopyMode.AUTO : copies;
      Clock clock = new RealHost(new HaltOnFault()).clock();
      Consumer<String> progress = quiet ? message -> {} : options::say;
      Shipment shipment =
          new Shipment(fs, path, writer, mode, once, clock::wallMillis, progress, options::say);
      try (LogFollower follower = new LogFollower(shipment, logs, rows)) {
        follower.run();
      }
    }
  }

  private RowPrinter acknowledgements() {
    Output output =
        quiet
            ? new Output(Output.Format.plain, new PrintWriter(Writer.nullWriter()))
            : options.output();
    return output.rows("sequence", "offset", "length", "duplicate");
  }

  private static AppendFeed.Records prepend(byte @Nullable [] first, @Nullable LineRecords rest) {
    Iterator<byte[]> head = first == null ? Collections.emptyIterator() : List.of(first).iterator();
    return () -> head.hasNext() ? head.next() : rest == null ? null : rest.next();
  }

  private void printAll(AppendFeed feed, RowPrinter rows) throws IOException, CommandFailure {
    AppendReport report = new AppendReport(rows);
    try {
      report.printAll(feed);
    } catch (IOException | CommandFailure failure) {
      if (sequence == null) {
        throw report.notRepeatable(failure, path);
      }
      throw failure;
    }
    if (report.truncated() > 0) {
      options.say(
          Counted.of(report.truncated(), "duplicate was", "duplicates were")
              + " cut off by a truncate, and not appended again");
    }
  }

  private void prepare(OnceFs fs) throws IOException, CommandFailure {
    if (noCreate) {
      var _ = fs.stat(path);
    } else {
      creation.prepare(fs, path, Umasks.ofLocal(local));
    }
  }

  private Appender open(OnceFs fs) throws IOException, CommandFailure {
    prepare(fs);
    AppenderBuilder builder = fs.appender(path).create(!noCreate);
    return (writer == null ? builder : builder.writer(writer)).open();
  }

  private AppendFeed.Sender sender(Appender appender) {
    if (ifLength != null) {
      AppendCondition condition = AppendCondition.ifLength(ifLength);
      long number = sequence == null ? appender.lastSequence() + 1 : sequence;
      return bytes -> appender.appendAsync(number, bytes, condition);
    }
    return sequence == null ? appender::appendAsync : new SequencedSender(appender, sequence);
  }

  private byte[] readSingleRecord(InputStream in) throws IOException, CommandFailure {
    byte[] bytes = in.readNBytes(Limits.RECORD_BYTES_MAX + 1);
    if (bytes.length > Limits.RECORD_BYTES_MAX) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "one append holds at most " + Limits.RECORD_BYTES_MAX + " bytes",
          "add --lines to append each line separately; to copy a whole file, see oncefs put"
              + " --help");
    }
    if (bytes.length == 0 && sequence != null) {
      // The producer of the input may have failed, and an empty record would use up the sequence
      // number.
      throw new CommandFailure(
          ExitCode.EXISTS,
          "the input is empty: nothing was appended, and sequence " + sequence + " is still unused",
          "repeat this command when there is input");
    }
    return bytes;
  }
}
