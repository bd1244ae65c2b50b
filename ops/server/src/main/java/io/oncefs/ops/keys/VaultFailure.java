package io.oncefs.ops.keys;

import io.oncefs.protocol.tier.KeyStatus;
import java.io.IOException;

/** Thrown if a call to Vault fails. The message contains no secret. */
final class VaultFailure extends IOException {
  private static final long serialVersionUID = 1L;

  private final KeyStatus.Cause kind;

  VaultFailure(KeyStatus.Cause kind, String message) {
    super(message);
    this.kind = kind;
  }

  static KeyStatus.Cause kindOf(IOException failed) {
    return failed instanceof VaultFailure known ? known.kind : KeyStatus.Cause.UNKNOWN;
  }
}
