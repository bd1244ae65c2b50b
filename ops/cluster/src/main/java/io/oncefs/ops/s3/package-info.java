/**
 * What the command line shares with the S3 gateway: its settings, its access keys and its entry
 * point.
 */
@NullMarked
package io.oncefs.ops.s3;

import org.jspecify.annotations.NullMarked;
