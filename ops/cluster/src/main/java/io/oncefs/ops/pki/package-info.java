/** A small certificate authority for clusters that have no other. */
@NullMarked
package io.oncefs.ops.pki;

import org.jspecify.annotations.NullMarked;
