/**
 * Guards against behaviours of Ratis 3.3.0. Each class names the behaviour that it guards against.
 */
@NullMarked
package io.oncefs.master.ratis.workaround;

import org.jspecify.annotations.NullMarked;
