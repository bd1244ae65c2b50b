/** The steps that a mirror applies to its target, and its status. */
@NullMarked
package io.oncefs.protocol.mirror;

import org.jspecify.annotations.NullMarked;
