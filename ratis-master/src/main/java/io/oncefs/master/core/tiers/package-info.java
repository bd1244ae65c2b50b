/** The tables of tiers and of the images of chunks in them. */
@NullMarked
package io.oncefs.master.core.tiers;

import org.jspecify.annotations.NullMarked;
