package io.oncefs.flink;

import org.apache.flink.core.fs.RecoverableWriter;

/**
 * The durable prefix of an in-progress file, as Flink keeps it in checkpoints. The paths name no
 * masters, so a checkpoint survives a change of their addresses.
 *
 * @param target where the file appears when it is committed
 * @param inProgress the hidden file that is written
 * @param length the number of bytes that are durable
 */
record Recoverable(String target, String inProgress, long length)
    implements RecoverableWriter.ResumeRecoverable {}
