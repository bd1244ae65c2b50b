/**
 * Loads, validates and explains the configuration from files, the environment and the command line.
 */
@NullMarked
package io.oncefs.ops.cli.config;

import org.jspecify.annotations.NullMarked;
