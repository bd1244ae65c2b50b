/**
 * Speaks the S3 protocol, with S3Proxy on Jetty. S3Proxy parses parameters and XML, writes the
 * responses, and computes signatures and checksums. The classes here decide which requests it gets,
 * stream their bodies, add appends and conditional writes, and answer the operations that it lacks
 * or answers only in part.
 */
@NullMarked
package io.oncefs.ops.gateway.protocol;

import org.jspecify.annotations.NullMarked;
