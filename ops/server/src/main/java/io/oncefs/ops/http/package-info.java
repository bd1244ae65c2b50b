/**
 * The admin HTTP server and its client. It serves status, health and metrics, and accepts quorum
 * changes. It listens on loopback unless configured otherwise.
 */
@NullMarked
package io.oncefs.ops.http;

import org.jspecify.annotations.NullMarked;
