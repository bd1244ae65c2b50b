package io.oncefs.ops.cli.transaction;

import io.oncefs.client.CommitResult;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.RolledBack;
import io.oncefs.client.Transaction;
import io.oncefs.client.Transactions;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.UriMasters;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Umasks;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code txn append}: appends to several files in one transaction. */
@Command(
    name = "append",
    description =
        "Appends to one or more files, all or nothing. Each input is one append, whatever its"
            + " size.",
    footer = "oncefs txn append --name orders --sequence 42 /orders order.json /audit entry.json")
final class TransactionAppendCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Mixin private OutputOptions options = new OutputOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "PATH LOCAL",
      converter = UriMasters.Pairs.class,
      description =
          "A file in the cluster, which is created if it is missing, and the local file to append"
              + " to it. One LOCAL may be - for standard input.")
  private List<String> operands = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "With --sequence, makes the command safe to repeat: a sequence that the name has"
              + " committed to these files appends nothing.")
  private @Nullable String name;

  @Option(names = "--sequence", paramLabel = "N", description = "The sequence number, from 1.")
  private @Nullable Long sequence;

  @Option(
      names = "--after",
      paramLabel = "N",
      description =
          "The committed sequence that this one follows. Fails if a restore or a failover has taken"
              + " it back.")
  private @Nullable Long after;

  @Option(
      names = "--prepare",
      description = "Only prepare. Pass the printed id to txn commit or txn abort.")
  private boolean prepare;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = Quantities.Timeout.class,
      description =
          "Abort if the input takes longer, or if a prepared transaction waits longer. Default: 1h"
              + " and 1d.")
  private @Nullable Duration timeout;

  @Override
  public Integer call() throws Exception {
    check();
    Map<String, byte[]> parts = prepare || timeout != null ? null : readSmallFiles();
    try {
      if (parts == null) {
        stream();
      } else {
        appendAtOnce(parts);
      }
    } catch (RolledBack lost) {
      throw new CommandFailure(ExitCode.EXISTS, String.valueOf(lost.getMessage()));
    }
    return 0;
  }

  /**
   * Returns the bytes for each path, or null if there are none or too many. It also returns null
   * for a pipe, because a newer run must be able to fence a transaction that waits for its input.
   */
  private @Nullable Map<String, byte[]> readSmallFiles() throws CommandFailure, IOException {
    Map<String, byte[]> parts = new LinkedHashMap<>();
    int left = Limits.PUSHED_BYTES_MAX;
    for (int i = 0; i < operands.size(); i += 2) {
      String path = ClusterPath.normalize(operands.get(i));
      String local = operands.get(i + 1);
      if (local.equals(Streams.STANDARD)
          || !Files.isRegularFile(Path.of(local))
          || parts.containsKey(path)) {
        return null;
      }
      try (InputStream in = Streams.source(local)) {
        byte[] bytes = in.readNBytes(left + 1);
        left -= bytes.length;
        parts.put(path, bytes);
      }
      if (left < 0) {
        return null;
      }
    }
    return left == Limits.PUSHED_BYTES_MAX ? null : parts;
  }

  private void appendAtOnce(Map<String, byte[]> parts) throws Exception {
    try (OnceFs fs = cluster.connectToCreate()) {
      resume(fs);
      for (int i = 0; i < operands.size(); i += 2) {
        prepareTarget(fs, i);
      }
      CommitResult result =
          name == null || sequence == null
              ? fs.transactions().append(parts)
              : fs.transactions().append(name, sequence, parts);
      if (result.duplicate() || result.resumed()) {
        sayIgnored();
      }
      TransactionOutput.print(options, result);
    }
  }

  /** Creates the missing file of a pair of operands, if its input is private. */
  private void prepareTarget(OnceFs fs, int index) throws IOException {
    NewFile.DEFAULT
        .withUmask(Umasks.ofLocal(operands.get(index + 1)))
        .prepare(fs, ClusterPath.normalize(operands.get(index)));
  }

  private void stream() throws Exception {
    try (OnceFs fs = cluster.connectToCreate();
        Transaction txn = begin(fs)) {
      if (txn.isDuplicate()) {
        repeatInputs(txn);
        sayIgnored();
      } else {
        appendInputs(fs, txn);
      }
      long prepared =
          prepare
              ? txn.prepare(
                  Objects.requireNonNullElse(timeout, Transaction.DEFAULT_PREPARED_TIMEOUT))
              : 0;
      if (prepared > 0) {
        TransactionOutput.print(options, fs.transactions().get(prepared));
      } else {
        TransactionOutput.print(options, txn.commit());
      }
    }
  }

  /** Lets a duplicate check that its sequence was used for these files. */
  private void repeatInputs(Transaction txn) throws CommandFailure, IOException {
    for (int i = 0; i < operands.size(); i += 2) {
      try (InputStream in = Streams.source(operands.get(i + 1))) {
        txn.append(ClusterPath.normalize(operands.get(i)), in);
      }
    }
  }

  private void sayIgnored() {
    options.say(
        "the input is ignored, because "
            + name
            + " has stored sequence "
            + sequence
            + " in these files");
  }

  /** A producer that failed leaves an empty input, which must not use up the sequence. */
  private void appendInputs(OnceFs fs, Transaction txn) throws CommandFailure, IOException {
    boolean allEmpty = true;
    for (int i = 0; i < operands.size(); i += 2) {
      String local = operands.get(i + 1);
      try (PushbackInputStream in = new PushbackInputStream(Streams.source(local))) {
        int first = in.read();
        if (first >= 0) {
          in.unread(first);
          allEmpty = false;
        }
        boolean last = i + 2 == operands.size();
        if (sequence != null
            && first < 0
            && (local.equals(Streams.STANDARD) || (last && allEmpty))) {
          throw new CommandFailure(
              ExitCode.USAGE, "the input is empty, so sequence " + sequence + " was not used");
        }
        prepareTarget(fs, i);
        txn.append(ClusterPath.normalize(operands.get(i)), in);
      }
    }
  }

  private Transaction begin(OnceFs fs) throws OnceFsException {
    Duration open = Objects.requireNonNullElse(timeout, Transactions.DEFAULT_TIMEOUT);
    resume(fs);
    return name == null || sequence == null
        ? fs.transactions().begin(open)
        : fs.transactions().begin(name, sequence, open);
  }

  private void resume(OnceFs fs) throws OnceFsException {
    if (name != null && after != null) {
      fs.transactions().resumeAfter(name, after);
    }
  }

  /** Refuses a bad command line before any file is created. */
  private void check() throws CommandFailure, IOException {
    if (operands.size() % 2 != 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "each PATH needs a LOCAL file after it, or - for standard input");
    }
    if ((name == null) != (sequence == null)) {
      throw new CommandFailure(ExitCode.USAGE, "give both --name and --sequence, or neither");
    }
    if (after != null && (sequence == null || after < 0 || after >= sequence)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--after must be at least 0, and needs --name and a higher --sequence");
    }
    int standardInputs = 0;
    for (int i = 1; i < operands.size(); i += 2) {
      if (operands.get(i).equals(Streams.STANDARD)) {
        standardInputs++;
      } else {
        // Opening a pipe here would consume it.
        Path local = Path.of(operands.get(i));
        local.getFileSystem().provider().checkAccess(local, AccessMode.READ);
      }
    }
    if (standardInputs > 1) {
      throw new CommandFailure(ExitCode.USAGE, "standard input can be read only once");
    }
  }
}
