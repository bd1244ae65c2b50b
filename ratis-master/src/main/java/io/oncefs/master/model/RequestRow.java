package io.oncefs.master.model;

/** Stores the result of a request, so that a retry gets the same result. */
public record RequestRow(Result result, long clusterTimeMillis) {}
