/**
 * The master's state machine, which applies each logged command to the tables. It is pure and
 * deterministic, and every command has a defined result.
 */
@NullMarked
package io.oncefs.master.core;

import org.jspecify.annotations.NullMarked;
