package io.oncefs.ops.sim.bank;

import io.oncefs.ops.sim.cluster.SimClient;
import java.util.function.Consumer;

/**
 * Asks for the length of one account and then of another. The second must include every transfer
 * between the two that the first does, and all that were acknowledged before.
 */
final class Auditor extends BankActor {

  Auditor(BankWorkload bank, SimClient client) {
    super(bank, client);
  }

  @Override
  protected void act() {
    int first = random.nextInt(BankWorkload.ACCOUNTS);
    int second = (first + 1 + random.nextInt(BankWorkload.ACCOUNTS - 1)) % BankWorkload.ACCOUNTS;
    measure(
        first,
        seen ->
            measure(
                second,
                later -> {
                  bank.atEnd(() -> compare(first, seen, second, later));
                  next();
                }));
  }

  private void measure(int account, Consumer<Long> onLength) {
    long acknowledged = bank.acknowledgedLengths[account];
    then(
        session().length(bank.accounts.get(account)),
        length -> {
          bank.require(
              length >= acknowledged,
              "account",
              account,
              "has",
              length,
              "of",
              acknowledged,
              "bytes");
          onLength.accept(length);
        },
        failure -> next());
  }

  private void compare(int first, long seen, int second, long later) {
    bank.offsets(first)
        .forEach(
            (posting, offset) -> {
              Long other = bank.offsets(second).get(posting);
              bank.require(
                  offset >= seen
                      || other == null
                      || (offset + posting.bytes().length <= seen
                          && other + posting.bytes().length <= later),
                  "a reader saw",
                  posting,
                  "in account",
                  first,
                  "and then missed it in account",
                  second);
            });
  }
}
