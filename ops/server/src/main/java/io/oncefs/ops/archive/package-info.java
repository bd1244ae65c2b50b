/** Keeps the masters' archive in a directory or a bucket, and encrypts it. */
@NullMarked
package io.oncefs.ops.archive;

import org.jspecify.annotations.NullMarked;
