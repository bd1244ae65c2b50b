/**
 * Keeps a continuous copy of the masters' log and tables outside the cluster, and reads it after
 * all masters are lost. ops/docs/reference/formats.md describes its objects.
 */
@NullMarked
package io.oncefs.master.archive;

import org.jspecify.annotations.NullMarked;
