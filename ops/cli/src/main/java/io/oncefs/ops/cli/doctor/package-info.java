/** Checks that a host and the servers that it can reach are fit for production. */
@NullMarked
package io.oncefs.ops.cli.doctor;

import org.jspecify.annotations.NullMarked;
