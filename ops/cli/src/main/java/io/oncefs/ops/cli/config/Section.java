package io.oncefs.ops.cli.config;

/** The part of the configuration that a command uses, besides the keys that all share. */
public enum Section {
  ALL("oncefs\\..*"),
  CLIENT("oncefs\\.client\\..*"),
  MASTER("oncefs\\.master\\..*"),
  CHUNKSERVER("oncefs\\.chunkserver\\..*"),
  GATEWAY("oncefs\\.(gateway|client)\\..*"),
  /** Only the shared keys. */
  SHARED(""),
  /** No key at all: the command only describes the configuration. */
  NONE("");

  private final String keys;

  Section(String keys) {
    this.keys = keys;
  }

  boolean uses(String key) {
    boolean shared = !key.matches("oncefs\\.(client|master|chunkserver|gateway)\\..*");
    return key.matches(keys) || (shared && this != NONE);
  }
}
