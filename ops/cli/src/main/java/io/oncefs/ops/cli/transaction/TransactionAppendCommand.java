package io.oncefs.ops.cli.transaction;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.RolledBack;
import io.oncefs.client.Transaction;
import io.oncefs.client.Transactions;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.UriMasters;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.transfer.Streams;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.file.AccessMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    mixinStandardHelpOptions = true,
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
          "With --sequence, makes the command safe to repeat: a sequence at or below the name's"
              + " last committed one appends nothing.")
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
      converter = Quantities.Age.class,
      description =
          "Abort if the input takes longer, or if a prepared transaction waits longer. Default: 1h"
              + " and 1d.")
  private @Nullable Duration timeout;

  @Override
  public Integer call() throws Exception {
    check();
    try (OnceFs fs = cluster.connectToCreate();
        Transaction txn = begin(fs)) {
      if (txn.isDuplicate()) {
        options.say("the input is ignored, because " + name + " has reached sequence " + sequence);
      } else {
        appendInputs(txn);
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
    return 0;
  }

  /** A producer that failed leaves an empty input, which must not use up the sequence. */
  private void appendInputs(Transaction txn) throws CommandFailure, IOException {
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
        txn.append(ClusterPath.normalize(operands.get(i)), in);
      }
    }
  }

  private Transaction begin(OnceFs fs) throws OnceFsException, CommandFailure {
    Duration open = Objects.requireNonNullElse(timeout, Transactions.DEFAULT_TIMEOUT);
    if (name != null && after != null) {
      fs.transactions().resumeAfter(name, after);
    }
    try {
      return name == null || sequence == null
          ? fs.transactions().begin(open)
          : fs.transactions().begin(name, sequence, open);
    } catch (RolledBack lost) {
      throw new CommandFailure(ExitCode.EXISTS, String.valueOf(lost.getMessage()));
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
