package io.oncefs.master.model.command;

import io.oncefs.master.model.Result;

/**
 * Holds the outcome of applying a command.
 *
 * @param repeated whether an earlier entry had applied the request, so that this is its remembered
 *     result
 */
public record Outcome(Result result, boolean repeated) {}
