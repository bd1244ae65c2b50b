package io.oncefs.wire.security;

import java.security.cert.CertificateException;

/** A peer's identity was not accepted. The message names the cause and holds no secret. */
public final class AuthenticationFailed extends CertificateException {
  private static final long serialVersionUID = 1L;

  public AuthenticationFailed(String message) {
    super(message);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
