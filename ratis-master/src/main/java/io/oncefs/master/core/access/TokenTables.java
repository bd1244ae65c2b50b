package io.oncefs.master.core.access;

import io.oncefs.common.Slice;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.log.codec.SecurityRowCodecs;
import io.oncefs.master.model.row.TokenRow;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.TokenKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The tables of bearer tokens and of the keys that sign chunk tokens. */
public final class TokenTables {
  /** Bearer tokens by id. Expired ones stay until another token is issued. */
  public static final TableSpec<String, TokenRow> TOKENS =
      new TableSpec<>("bearer-tokens", KeyCodecs.text(), SecurityRowCodecs.TOKEN);

  public static final int TOKENS_MAX = 10_000;

  private static final TableSpec<String, List<TokenKey>> KEYS =
      new TableSpec<>("token-keys", KeyCodecs.text(), SecurityRowCodecs.KEYS);
  private static final String RING = "chunks";

  private TokenTables() {}

  /** Returns the keys, oldest first. */
  public static List<TokenKey> keys(RowSource rows) {
    return Objects.requireNonNullElse(rows.rows(KEYS).get(RING), List.of());
  }

  public static void addKey(TableSource tables, Slice secret, long nowMillis) {
    List<TokenKey> keys = new ArrayList<>(keys(tables::table));
    long id = keys.isEmpty() ? nowMillis : Math.max(nowMillis, keys.get(keys.size() - 1).id() + 1);
    keys.add(new TokenKey(id, secret));
    List<TokenKey> kept =
        keys.subList(Math.max(0, keys.size() - TokenKey.RETAINED_KEYS), keys.size());
    tables.table(KEYS).put(RING, List.copyOf(kept));
  }

  /** Returns all bearer tokens, by ascending id. */
  public static List<BearerToken> tokens(RowSource rows) {
    return Scans.values(rows.rows(TOKENS).scan(null, null), TOKENS_MAX).stream()
        .map(TokenRow::token)
        .toList();
  }
}
