package io.oncefs.ops.http.view;

/** Holds the result of one check behind {@code /readyz}. */
public record ReadinessCheck(String name, boolean holds, String detail) {}
