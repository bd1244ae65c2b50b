package io.oncefs.runtime.real;

import io.oncefs.runtime.Entropy;
import java.security.SecureRandom;

/** Draws cryptographically secure random numbers. */
public final class SystemEntropy implements Entropy {
  private final SecureRandom random = new SecureRandom();

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
