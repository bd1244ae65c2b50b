package io.oncefs.ops.bench.measure;

import java.time.Duration;

/** The durations of the warm-up and of the measurement that follows it. */
public record Schedule(Duration warmup, Duration measured) {}
