package io.oncefs.ops.gateway.stream.ingest;

/**
 * Says how a body becomes lines.
 *
 * @param otlpUrl whether it was sent to OTLP's path for logs
 */
public record Conversion(BodyFormat format, boolean otlpUrl) {}
