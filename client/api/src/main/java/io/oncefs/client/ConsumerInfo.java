package io.oncefs.client;

import java.time.Instant;

/**
 * The committed state of a named consumer, whether it runs or not.
 *
 * @param input the file or directory that it reads; empty if its cursor cannot be read
 * @param cursor the path of its cursor file
 * @param files the number of its input files
 * @param lagBytes the readable bytes that it has not committed; -1 if they are not known
 * @param retentionUsed from 0 to 1, how close retention may be to trimming unread bytes. It is the
 *     largest share of a retention's size or age that the unread bytes of a file have reached.
 *     Their age counts from when the consumer last read to the end of that file.
 * @param committed the time of its last commit, by its own clock
 * @param problem which position is lost, or why the lag is not known; otherwise empty
 * @param skips how often it has skipped lost or malformed bytes
 * @param skippedBytes how many bytes that were, as far as they could be counted
 * @param lastSkip describes the last of those skips; empty if there was none
 */
public record ConsumerInfo(
    String name,
    String input,
    String cursor,
    int files,
    long lagBytes,
    double retentionUsed,
    Instant committed,
    String problem,
    long skips,
    long skippedBytes,
    String lastSkip) {}
