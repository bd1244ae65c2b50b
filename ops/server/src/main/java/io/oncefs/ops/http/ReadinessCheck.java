package io.oncefs.ops.http;

/** One condition of being ready. */
public record ReadinessCheck(String name, boolean holds, String detail) {}
