/** The Flink source that reads the records of growing files. It belongs in a job's jar. */
@NullMarked
package io.oncefs.flink.source;

import org.jspecify.annotations.NullMarked;
