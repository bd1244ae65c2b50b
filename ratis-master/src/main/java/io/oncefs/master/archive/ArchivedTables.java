package io.oncefs.master.archive;

import io.oncefs.master.core.MasterState;
import io.oncefs.master.log.AppliedEntry;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.RawRow;
import io.oncefs.master.tables.TableStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds tables from an archive. Their position counts the writes, so it may be ahead of the last
 * entry.
 */
public final class ArchivedTables implements ArchiveReader.Target, AutoCloseable {
  private final Opener opener;
  private final BiConsumer<MasterState, AppliedEntry> applier;
  private @Nullable TableStore tables;
  private @Nullable MasterState state;

  /** Opens empty tables. Those of the previous call are closed by then. */
  public interface Opener {
    TableStore open() throws IOException;
  }

  /**
   * @param applier applies the commands of an entry that has any
   */
  public ArchivedTables(Opener opener, BiConsumer<MasterState, AppliedEntry> applier) {
    this.opener = opener;
    this.applier = applier;
  }

  public TableStore tables() {
    return Objects.requireNonNull(tables);
  }

  public MasterState state() {
    return Objects.requireNonNull(state);
  }

  @Override
  public void begin() throws IOException {
    close();
    TableStore opened = opener.open();
    tables = opened;
    state = new MasterState(opened);
  }

  @Override
  public void load(List<RawRow> rows) {
    tables().load(next(), rows);
  }

  @Override
  public void apply(AppliedEntry entry) {
    if (entry.commands().length() > 0) {
      tables().apply(next(), () -> applier.accept(state(), entry));
    }
  }

  private AppliedPosition next() {
    return new AppliedPosition(0, tables().applied().index() + 1);
  }

  @Override
  public void close() {
    if (tables != null) {
      tables.close();
      tables = null;
    }
  }
}
