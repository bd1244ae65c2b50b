/**
 * The master's value types: logged commands, their results, and the table rows that they change.
 */
@NullMarked
package io.oncefs.master.model;

import org.jspecify.annotations.NullMarked;
