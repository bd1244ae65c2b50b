/** What a daemon exposes to its admin pages: its state and its readiness checks. */
@NullMarked
package io.oncefs.ops.http.view;

import org.jspecify.annotations.NullMarked;
