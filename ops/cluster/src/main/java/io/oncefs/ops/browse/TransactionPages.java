package io.oncefs.ops.browse;

import io.oncefs.master.model.LoggedDecision;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The pages that list undecided transactions and recent decisions. */
final class TransactionPages {

  private static final int SCHEMA = 1;

  private TransactionPages() {}

  /** One undecided transaction. A name and a sequence are null if it has none. */
  record Row(
      long id,
      String state,
      @Nullable String name,
      @Nullable Long sequence,
      long createdMillis,
      long deadlineMillis,
      List<PartRow> parts) {}

  record PartRow(String path, long length) {}

  /**
   * @param next the value of {@code ?after=} for the next page; 0 if this is the last one
   */
  record Undecided(int schema, List<Row> transactions, long next) {}

  record Decisions(int schema, List<LoggedDecision> decisions) {}

  /** An administrator gets this master's own view, which needs no leader. */
  static Page transactions(MasterView master) {
    return new CallerPage(master) {
      @Override
      HttpResponse answer(Map<String, String> query, CallerSession session) throws PageFailure {
        long after = number(query, "after", 0);
        MasterReply.Transactions page =
            session.isAdministrator()
                ? master.undecidedTransactions(after)
                : session.ask(
                    new MasterRequest.ListTransactions(after), MasterReply.Transactions.class);
        return HttpResponse.json(
            200,
            new Undecided(
                SCHEMA,
                page.transactions().stream().map(TransactionPages::row).toList(),
                page.next()));
      }
    };
  }

  private static Row row(TransactionStatus status) {
    boolean named = !status.name().isEmpty();
    return new Row(
        status.id(),
        status.state().name(),
        named ? status.name() : null,
        named ? status.sequence() : null,
        status.createdMillis(),
        status.deadlineMillis(),
        status.parts().stream().map(each -> new PartRow(each.path(), each.length())).toList());
  }

  static HttpResponse decisions(MasterView master) {
    return HttpResponse.json(200, new Decisions(SCHEMA, master.decisions()));
  }
}
