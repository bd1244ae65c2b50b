package io.oncefs.master.model.row;

import io.oncefs.master.model.Result;

/** Stores the result of a request, so that a retry gets the same result. */
public record RequestRow(Result result, long clusterTimeMillis) {}
