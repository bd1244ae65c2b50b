package io.oncefs.hadoop;

import org.apache.hadoop.fs.LeaseRecoverable;

/**
 * Makes a file system {@link LeaseRecoverable} where Hadoop has that interface. Elsewhere, {@link
 * HadoopCompatibility} replaces it with an empty one.
 */
interface LeaseRecovery extends LeaseRecoverable {}
