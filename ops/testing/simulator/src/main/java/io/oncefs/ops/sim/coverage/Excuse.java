package io.oncefs.ops.sim.coverage;

/**
 * Names a reason for which a {@link Check} is not completed, and bounds how often that may happen.
 * Each description ends with what is checked instead.
 */
public enum Excuse {
  READ_FAILED(Check.READ, 50, "a read failed; a fault or an edit must explain that"),
  REUSED_WRITER_OVERTAKEN(
      Check.UNNAMED_APPEND,
      5,
      "a late record of an earlier appender with the same id came first; the refused record must"
          + " never be stored"),
  REUSED_WRITER_EXPIRED(
      Check.UNNAMED_APPEND,
      5,
      "the file had forgotten a reused id; the refused record must never be stored"),
  UNDELETE_FAILED(Check.UNDELETED_FILE, 50, "a call failed; the run must have had faults"),
  UNDELETE_INTERRUPTED(
      Check.UNDELETED_FILE, 75, "the client was restarted; the run must have had faults"),
  REPLICA_LOST_BATCHES(
      Check.REPLICA_BYTES,
      10,
      "a fault removed batches of the replica; the chunk must have another one"),
  NO_REPLICATED_CHUNK(
      Check.VANISHED_REPLICA,
      50,
      "no chunk has two replicas; every sealed chunk must be in a tier or a code"),
  DIFFERING_REPLICA_KEPT(
      Check.REPAIR,
      5,
      "restored masters keep a differing replica on the only free server; a new server must help"),
  BALANCER_STILL_MOVING(
      Check.REPAIR,
      5,
      "the balancer had hundreds of chunks to move to one server; it must end within a second"
          + " wait"),
  LATE_ADMIN_REQUEST(
      Check.REPAIR,
      5,
      "a delayed request undid the last one of the operator; repeating that one must help"),
  GARBAGE_ON_LOST_DISK(
      Check.GARBAGE_DROPPED,
      50,
      "replicas on a lost disk remain; those on all other disks must be dropped"),
  DAMAGED_UPLOAD_KEPT(
      Check.OBJECTS_IN_USE,
      5,
      "restored masters keep a damaged upload of the lost ones; its chunk must be fully"
          + " replicated"),
  APPEND_IN_DOUBT(
      Check.EDITED_APPEND,
      25,
      "the outcome is unknown; a timeout or a freed chunk must explain that"),
  CURSOR_EXPIRED(
      Check.FEED_PAGE,
      25,
      "a small feed or a restore ended the cursor; a new listing must match the model"),
  WAITED_FOR_WRITER_TABLE(
      Check.QUIET_USER, 25, "an admitted append waited too long; no record may be lost or doubled"),
  UPGRADE_BLOCKED(Check.UPGRADE, 50, "the level cannot be raised; a disk must have been lost"),
  SALVAGE_ENDED_EARLY(
      Check.SALVAGE,
      50,
      "the operator stopped waiting; each record must be in place or in /lost+found"),
  RECORD_MAY_BE_FREED(
      Check.SALVAGED_RECORD,
      50,
      "a truncation may have freed the record; the records of all other files must be found"),
  PART_LEFT_TREE(
      Check.MIRRORED_PART,
      50,
      "its file has been outside the tree; a copy may have only its source's bytes"),
  PART_EDITED(
      Check.MIRRORED_PART,
      75,
      "the part was trimmed or cut off; a copy may have only its source's bytes"),
  PART_INCOMPLETE(
      Check.MIRRORED_PART,
      25,
      "the promotion was forced; the copy must have been unreadable until then"),
  REPLACED_COPY_KEPT(
      Check.PROMOTED_RETENTION,
      5,
      "a forced promotion kept a file whose replacement was postponed; the retention must have"
          + " applied to that replacement"),
  STATUS_AFTER_TIMEOUT(
      Check.MIRROR_STATUS,
      25,
      "a request had timed out; the status must be right at the next heartbeat"),
  STATUS_AFTER_FAILED_COPY(
      Check.MIRROR_STATUS,
      25,
      "a file had failed before it was copied; the status must be right at the next heartbeat"),
  LOG_NOT_COPIED(
      Check.MIRRORED_LOG, 25, "the copy lacks the log; the promotion must have been early"),
  RECORD_TRIMMED(
      Check.REPEATED_RECORD,
      75,
      "the result was dropped with its chunk; the repeat must be refused as trimmed"),
  COPY_EMPTIED(
      Check.REPEATED_RECORD,
      5,
      "a retention deleted the promoted copy; all its bytes must have expired before"),
  CURSOR_NOT_COPIED(
      Check.CONSUMER_FAILOVER,
      50,
      "the cursor was trimmed before it was copied; the consumer must refuse to start, and the"
          + " outputs must agree"),
  INPUT_SET_ASIDE(
      Check.CONSUMER_FAILOVER,
      25,
      "a forced promotion set an input aside; the consumer must copy all other inputs"),
  INPUT_HIDDEN(
      Check.CONSUMED_FILE,
      10,
      "a trimmed copy or restored file has its hidden name; the consumer must ignore its records"),
  INPUT_HIDDEN_AGAIN(
      Check.CONSUMED_FILE,
      5,
      "a restore took back the rename that published an input; it must still have its copied"
          + " records, unless it was cut"),
  INPUT_NEVER_LISTED(
      Check.CONSUMED_FILE,
      25,
      "none of a deleted input was copied, so it may have come and gone between two listings; all"
          + " lasting inputs must be complete"),
  INPUT_EDITED_AND_DELETED(
      Check.CONSUMED_FILE,
      25,
      "the input was cut and deleted, so records beyond the cut may have gone before they were"
          + " read; any earlier one must be copied, or reported as trimmed"),
  READ_DURING_SALVAGE(
      Check.READ, 25, "the file may have been incomplete; the bytes must be a prefix of it"),
  READ_NOT_CONFIRMED(
      Check.READ,
      5,
      "a reader could not confirm its last byte after a restore; that must be trimmed or cut off"),
  RENAME_ROLLED_BACK(
      Check.LOOKUP,
      25,
      "a restore took the rename back; the lookup must have begun before the restore"),
  FEED_RESTORED(Check.FEED_EVENTS, 70, "a restore ended the feed; every cursor must expire"),
  POSTING_ROLLED_BACK(
      Check.POSTING, 40, "a restore took it back; its bytes must be in /lost+found"),
  POSTING_WITHOUT_OFFSET(
      Check.POSTING, 40, "the answer to an old repeat has no offset; its commit must be logged"),
  COMMIT_ROLLED_BACK(
      Check.REPORTED_COMMIT,
      10,
      "the answer came from the lost masters; the commit must have been in their log"),
  FINISH_ROLLED_BACK(
      Check.REFUSED_AS_FINISHED,
      50,
      "a restore made the file writable again; its records must still form one chain"),
  INPUT_ROLLED_BACK(
      Check.CONSUMED_RECORD,
      10,
      "a restore took the record from its input; it must be in /lost+found"),
  TRIM_ROLLED_BACK(
      Check.CONSUMED_RECORD,
      10,
      "a restore took a trim back; the record must have been reported as trimmed"),

  SKIPPED_IN_DOUBT(
      Check.CONSUMED_RECORD,
      5,
      "a restore left the record in doubt; it must be in the range that was reported as skipped"),
  REFUSED_BY_SWITCHOVER(
      Check.DISRUPTED_CALL, 25, "the site was read-only; no record may be lost or doubled"),
  CURSOR_BEHIND_ON_OLD_SOURCE(
      Check.DISRUPTED_CALL,
      5,
      "a consumer read the trimmed copy of its cursor after a switchover; no record may be lost or"
          + " doubled"),
  FAILED_BY_RESTORE(
      Check.DISRUPTED_CALL,
      25,
      "a restore cut a file or held a commit back; each record must be accounted for at the end"),
  OVERTAKEN_AFTER_RESTORE(
      Check.DISRUPTED_CALL,
      5,
      "an overtaken commit could not be looked up; its producer must rewind, and double nothing"),
  REFUSED_OBJECT_REPLACED(
      Check.OBJECTS_IN_USE,
      10,
      "a chunk whose object was refused got another; every other new object must be deleted"),
  LENGTH_ROLLED_BACK(
      Check.ACCOUNT_LENGTH,
      40,
      "the length is from before the end of a salvage; the kept commits must remain"),
  CONCAT_INTO_OTHER_FILE(
      Check.COPIED_KEY,
      15,
      "the target had bytes, a policy or another owner; the reply must announce the lost key"),
  MOVED_BEFORE_RAISE(
      Check.MOVED_KEY,
      25,
      "the feature level was below 12; the move must be refused, or announce a lost key"),
  ROTATION_ROLLED_BACK(
      Check.CURRENT_KEY, 5, "a restore took a rotation back; repeating that rotation must help"),
  READ_FROM_CACHE(
      Check.KEY_OUTAGE,
      5,
      "a server still had the plain bytes; the read must fail after a restart of all servers"),
  SEEK_OVERTAKEN(
      Check.SEEK,
      40,
      "a cut, a trim, a deletion or a restore came before the read; the remaining files are checked"
          + " at the end"),
  SEEK_FAILED(Check.SEEK, 25, "a call failed; the run must have had faults or a switchover"),
  LATE_ORDER_OF_LOST_MASTERS(
      Check.UNCONFIRMED_RESTORE,
      5,
      "an order of the lost masters arrived late; the restored ones must not have repeated it"),
  LATE_EMPTY_SEAL(
      Check.LOST_EMPTY_SEAL,
      20,
      "the lost masters' seal arrived late; the chunk must have no acknowledged append"),
  RESTORE_OUTLASTED_FAULTS(
      Check.LIVE_RESTORE, 80, "the faults kept it waiting; it must complete once they have ended"),
  SWITCHOVER_OUTLASTED_FAULTS(
      Check.LIVE_SWITCHOVER,
      80,
      "the faults kept it waiting; it must complete once they have ended");

  private final Check check;
  private final int percentMax;
  private final String description;

  Excuse(Check check, int percentMax, String description) {
    this.check = check;
    this.percentMax = percentMax;
    this.description = description;
  }

  public Check check() {
    return check;
  }

  /** Returns the largest share of its check's cases that it may excuse in a campaign. */
  public int percentMax() {
    return percentMax;
  }

  /** Returns the description for reports. */
  public String description() {
    return description;
  }
}
