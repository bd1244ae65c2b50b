/**
 * Commands that administer the quorum, the chunkservers and writers, and report the cluster's
 * health.
 */
@NullMarked
package io.oncefs.ops.cli.admin;

import org.jspecify.annotations.NullMarked;
