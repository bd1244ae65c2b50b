/** File permissions and bearer tokens in the masters' tables. */
@NullMarked
package io.oncefs.master.core.access;

import org.jspecify.annotations.NullMarked;
