package io.oncefs.hadoop;

import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.token.delegation.AbstractDelegationTokenIdentifier;

/** The public part of a delegation token. The token's password is a bearer token of the masters. */
public final class OnceFsTokenIdentifier extends AbstractDelegationTokenIdentifier {
  static final Text KIND = new Text("ONCEFS_DELEGATION_TOKEN");

  /** Creates an empty identifier for Hadoop to read into. */
  public OnceFsTokenIdentifier() {}

  @Override
  public Text getKind() {
    return KIND;
  }
}
