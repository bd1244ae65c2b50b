package io.oncefs.ops.sim.coverage;

/** Names a check that cannot always be completed. {@link Excuse} lists the permitted reasons. */
public enum Check {
  READ("a read returned bytes, which were compared with the file"),
  UNDELETED_FILE("an undeleted file was compared with the outcomes of its appends"),
  REPLICA_BYTES("a sealed replica was compared with its file"),
  VANISHED_REPLICA("a replica vanished, and was replaced"),
  GARBAGE_DROPPED("no replica remained to be dropped"),
  EDITED_APPEND("the outcome of an append to an edited file was compared with the model"),
  FEED_PAGE("a watcher continued from its cursor"),
  QUIET_USER("a request of the quiet user was not refused for overload"),
  UPGRADE("the feature level was raised after an upgrade"),
  SALVAGE("a salvage completed the plain files, and their writers resumed"),
  SALVAGED_RECORD("a record from before a restore was found after the salvage"),
  MIRRORED_PART("a part of a transaction was compared with the others at a promotion"),
  MIRROR_STATUS("a mirror reported the right activity at once"),
  MIRRORED_LOG("the copy of a rolled-back log was asked for its records"),
  REPEATED_RECORD("a mirror or its source recognized a repeated record"),
  CONSUMER_OUTPUT("a consumer caught up, and its outputs were compared with its inputs"),
  CONSUMER_FAILOVER("a consumer caught up with all its inputs on a promoted mirror"),
  CONSUMED_FILE("every record that an input has lost was copied or reported");

  private final String description;

  Check(String description) {
    this.description = description;
  }

  /** Returns the description for reports. */
  public String description() {
    return description;
  }
}
