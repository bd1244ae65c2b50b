package io.oncefs.client;

import java.util.List;

/**
 * Who the cluster takes a client for.
 *
 * @param role {@code client}, {@code gateway} or {@code admin}; a plaintext caller is an admin
 * @param method {@code certificate}, {@code token}, or {@code none} for a plaintext caller
 */
public record Identity(String user, String role, List<String> groups, String method) {
  /** Copies the groups. */
  public Identity {
    groups = List.copyOf(groups);
  }
}
