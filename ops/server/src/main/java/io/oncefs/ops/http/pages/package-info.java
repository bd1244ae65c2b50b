/** The pages and actions that the admin server of each kind of daemon offers. */
@NullMarked
package io.oncefs.ops.http.pages;

import org.jspecify.annotations.NullMarked;
