/**
 * Value types and limits that all other packages use: ids, positions, digests, byte slices and
 * addresses.
 */
@NullMarked
package io.oncefs.common;

import org.jspecify.annotations.NullMarked;
