/**
 * The master's request handlers. {@link io.oncefs.master.service.MasterNode} is the entry point.
 */
@NullMarked
package io.oncefs.master.service;

import org.jspecify.annotations.NullMarked;
