/** The command log on Apache Ratis. */
@NullMarked
package io.oncefs.master.ratis;

import org.jspecify.annotations.NullMarked;
