/**
 * The client's state machines, without threads or clocks: the writer session, its retry policy and
 * its record index.
 */
@NullMarked
package io.oncefs.client.core;

import org.jspecify.annotations.NullMarked;
