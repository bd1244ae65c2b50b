package io.oncefs.master.log.codec;

import io.oncefs.common.FileId;
import io.oncefs.master.log.codec.proto.TableRows;
import io.oncefs.master.model.row.CommitRun;
import io.oncefs.master.model.row.NameRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.wire.codec.TransactionCodec;

/** Encodes the rows of transactions and their names. */
public final class TransactionRowCodecs {
  public static final Codec<TransactionRow> TRANSACTION =
      RowCodecs.codec(
          TableRows.TransactionRow.parser(), row -> write(row).build(), TransactionRowCodecs::read);

  public static final Codec<CommitRun> RUN =
      RowCodecs.codec(
          TableRows.CommitRunRow.parser(), TransactionRowCodecs::write, TransactionRowCodecs::read);

  public static final Codec<NameRow> NAME =
      RowCodecs.codec(
          TableRows.TransactionRow.parser(),
          TransactionRowCodecs::write,
          from ->
              new NameRow(
                  read(from), from.hasRun() ? read(from.getRun()) : null, from.getEarlierRuns()));

  private TransactionRowCodecs() {}

  private static TableRows.TransactionRow.Builder write(TransactionRow row) {
    return TableRows.TransactionRow.newBuilder()
        .setStatus(TransactionCodec.encode(row.status()))
        .setDueClusterTimeMillis(row.dueClusterTimeMillis())
        .setStuckClusterTimeMillis(row.stuckClusterTimeMillis());
  }

  private static TransactionRow read(TableRows.TransactionRow from) {
    return new TransactionRow(
        TransactionCodec.decode(from.getStatus()),
        from.getDueClusterTimeMillis(),
        from.getStuckClusterTimeMillis());
  }

  private static TableRows.TransactionRow write(NameRow row) {
    TableRows.TransactionRow.Builder to = write(row.lastCommit()).setEarlierRuns(row.earlierRuns());
    CommitRun run = row.run();
    return (run == null ? to : to.setRun(write(run))).build();
  }

  private static TableRows.CommitRunRow write(CommitRun run) {
    return TableRows.CommitRunRow.newBuilder()
        .setFirst(run.first())
        .setLast(run.last())
        .setMirror(run.mirror())
        .addAllFiles(run.files().stream().map(FileId::value).toList())
        .build();
  }

  private static CommitRun read(TableRows.CommitRunRow from) {
    return new CommitRun(
        from.getFirst(),
        from.getLast(),
        from.getMirror(),
        from.getFilesList().stream().map(FileId::new).toList());
  }
}
