/** Copies a directory tree from one cluster to another, and keeps the copy current. */
@NullMarked
package io.oncefs.client.mirror;

import org.jspecify.annotations.NullMarked;
