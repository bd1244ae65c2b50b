package io.oncefs.master.log.codec;

import com.google.protobuf.ByteString;
import io.oncefs.common.Slice;
import io.oncefs.master.log.codec.proto.SecurityRows;
import io.oncefs.master.model.row.TokenRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.TokenKey;
import io.oncefs.protocol.security.User;
import java.util.List;

/** Encodes the rows of permissions, bearer tokens and token keys. */
public final class SecurityRowCodecs {
  public static final Codec<Permission> PERMISSION =
      RowCodecs.codec(
          SecurityRows.PermissionRow.parser(), SecurityRowCodecs::write, SecurityRowCodecs::read);

  /** A user who is not an administrator. */
  public static final Codec<User> USER =
      RowCodecs.codec(
          SecurityRows.UserRow.parser(),
          user ->
              SecurityRows.UserRow.newBuilder()
                  .setName(user.name())
                  .addAllGroups(user.groups())
                  .build(),
          from -> new User(from.getName(), from.getGroupsList(), false, false));

  public static final Codec<TokenRow> TOKEN =
      RowCodecs.codec(
          SecurityRows.TokenRow.parser(), SecurityRowCodecs::write, SecurityRowCodecs::read);

  public static final Codec<List<TokenKey>> KEYS =
      RowCodecs.codec(
          SecurityRows.KeyRingRow.parser(),
          SecurityRowCodecs::write,
          from ->
              from.getKeysList().stream()
                  .map(key -> new TokenKey(key.getId(), Slice.of(key.getSecret().toByteArray())))
                  .toList());

  private SecurityRowCodecs() {}

  static SecurityRows.PermissionRow write(Permission row) {
    return SecurityRows.PermissionRow.newBuilder()
        .setOwner(row.owner())
        .setGroup(row.group())
        .setMode(row.mode())
        .build();
  }

  static Permission read(SecurityRows.PermissionRow from) {
    return new Permission(from.getOwner(), from.getGroup(), from.getMode());
  }

  private static SecurityRows.TokenRow write(TokenRow row) {
    BearerToken token = row.token();
    return SecurityRows.TokenRow.newBuilder()
        .setHash(ByteString.copyFrom(row.hash().buffer()))
        .setUser(token.user())
        .addAllGroups(token.groups())
        .setAdmin(token.admin())
        .setLifetimeMillis(token.lifetimeMillis())
        .setExpiresMillis(token.expiresMillis())
        .setRenewableUntilMillis(token.renewableUntilMillis())
        .setIssuer(token.issuer())
        .build();
  }

  private static TokenRow read(SecurityRows.TokenRow from) {
    Slice hash = Slice.of(from.getHash().toByteArray());
    return new TokenRow(
        hash,
        new BearerToken(
            BearerToken.idOf(hash),
            from.getUser(),
            from.getGroupsList(),
            from.getAdmin(),
            from.getLifetimeMillis(),
            from.getExpiresMillis(),
            from.getRenewableUntilMillis(),
            from.getIssuer()));
  }

  private static SecurityRows.KeyRingRow write(List<TokenKey> keys) {
    SecurityRows.KeyRingRow.Builder row = SecurityRows.KeyRingRow.newBuilder();
    for (TokenKey key : keys) {
      row.addKeysBuilder().setId(key.id()).setSecret(ByteString.copyFrom(key.secret().buffer()));
    }
    return row.build();
  }
}
