/** Architecture tests, which check the dependencies between packages and the purity of cores. */
@NullMarked
package io.oncefs.ops.architecture;

import org.jspecify.annotations.NullMarked;
