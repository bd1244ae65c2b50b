/** The rows of the masters' tables. */
@NullMarked
package io.oncefs.master.model.row;

import org.jspecify.annotations.NullMarked;
