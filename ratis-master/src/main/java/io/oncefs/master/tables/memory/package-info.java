/**
 * An in-memory table store, used by the simulator and as the reference in tests of other stores.
 */
@NullMarked
package io.oncefs.master.tables.memory;

import org.jspecify.annotations.NullMarked;
