/** Settings, events and small utilities that all parts of a client session use. */
@NullMarked
package io.oncefs.client.session.common;

import org.jspecify.annotations.NullMarked;
