/** The benchmark workloads, and a check of exactly-once appends while servers are killed. */
@NullMarked
package io.oncefs.ops.bench;

import org.jspecify.annotations.NullMarked;
