/**
 * What request handlers and leader tasks share: views of the tables, the proposer, settings and
 * metrics.
 */
@NullMarked
package io.oncefs.master.context;

import org.jspecify.annotations.NullMarked;
