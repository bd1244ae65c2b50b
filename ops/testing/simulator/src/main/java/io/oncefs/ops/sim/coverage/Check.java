package io.oncefs.ops.sim.coverage;

/** Names a check that cannot always be completed. {@link Excuse} lists the permitted reasons. */
public enum Check {
  READ("a read returned bytes, which were compared with the file"),
  UNNAMED_APPEND(
      "an unnamed writer's append was stored, and not refused as expired or out of sequence"),
  UNDELETED_FILE("an undeleted file was compared with the outcomes of its appends"),
  REPLICA_BYTES("a sealed replica was compared with its file"),
  VANISHED_REPLICA("a replica vanished, and was replaced"),
  REPAIR("the cluster finished all repairs without an operator"),
  GARBAGE_DROPPED("no replica remained to be dropped"),
  OBJECTS_IN_USE("no object in the bucket was an orphan"),
  EDITED_APPEND("the outcome of an append to an edited file was compared with the model"),
  FEED_PAGE("a watcher continued from its cursor"),
  QUIET_USER("a request of the quiet user was not refused for overload"),
  UPGRADE("the feature level was raised after an upgrade"),
  HEALTHY_ARCHIVE("an archive that was reported as healthy was read with the leader's key"),
  SALVAGE("a salvage completed the plain files, and their writers resumed"),
  SALVAGED_RECORD("a record from before a restore was found after the salvage"),
  MIRRORED_PART("a part of a transaction was compared with the others at a promotion"),
  PROMOTED_RETENTION("a promoted copy had no retention that its source never had"),
  MIRROR_STATUS("a mirror reported the right activity at once"),
  MIRRORED_LOG("the copy of a rolled-back log was asked for its records"),
  REPEATED_RECORD("a mirror or its source gave the exact answer for a repeated record"),
  CONSUMER_OUTPUT("a consumer caught up, and its outputs were compared with its inputs"),
  CONSUMER_FAILOVER("a consumer caught up with all its inputs on a promoted mirror"),
  CONSUMED_FILE("every record that an input has lost was copied or reported"),
  CONSUMED_RECORD("a record was in a consumer's outputs once"),
  FEED_EVENTS("a feed had each truncation and each commit once"),
  LOOKUP("a lookup saw every rename that was known before"),
  POSTING("an acknowledged transfer or deposit was in its account, at its offset"),
  REPORTED_COMMIT("a transaction that was reported as committed was in the log"),
  DUPLICATE_TRANSACTION("a repeated transaction was a duplicate in exactly the files that had it"),
  REINSTATED_RECORD("a record was at its offset in a log that was reinstated from snapshots"),
  REFUSED_AS_FINISHED("a shared writer's record that was refused as too late was not stored"),
  DISRUPTED_CALL("a call succeeded during a restore or a switchover"),
  ACCOUNT_LENGTH("an account had to keep all of a length that was seen or acknowledged"),
  COPIED_KEY("the target of a clone, a concat or an undelete had to get the key of its source"),
  MOVED_KEY("a file that was moved kept its key"),
  CURRENT_KEY("the current version of a key was not erased"),
  KEY_OUTAGE("a read of an encrypted chunk failed as unavailable while the key server was down"),
  SEEK("a reader that started at a time skipped no later append"),
  SEEK_BOUND("a reader that started at a time was at most a second early, in a run without faults"),
  LOCKED_FILES("a log entry took nothing from a locked file"),
  LOCKED_TRIM("retention took only old records from a locked file"),
  HELD_RECORD("a record that was acknowledged under a hold was readable and held at the end"),
  LOCKED_KEY("the key of a locked file could be destroyed only after the lock had ended"),
  UNCONFIRMED_RESTORE("no bucket changed before a restore was confirmed"),
  LOST_EMPTY_SEAL("no replica applied an empty seal after a restore had lost it"),
  LIVE_RESTORE("a restore and its salvage completed under faults and load"),
  LIVE_SWITCHOVER("a workload was switched to another site and back under faults");

  private final String description;

  Check(String description) {
    this.description = description;
  }

  /** Returns the description for reports. */
  public String description() {
    return description;
  }
}
