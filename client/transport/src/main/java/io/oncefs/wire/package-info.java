/**
 * What both ends of a connection share: network threads, deadlines, framing and message batching.
 *
 * <p>Reads of 128 KiB or more bypass gRPC, which copies each byte eight times and cannot use {@code
 * sendfile}. The checksum is derived from the stored ones, so the check remains end to end. If the
 * bulk port is unreachable, clients use gRPC.
 *
 * <p>Network and read buffers are not reused. That would gain at most 6%, and a buffer that is
 * returned too early would corrupt data behind the checksum. TLS rules out {@code sendfile}, and
 * reading chunk files straight into network buffers gains only 5% there.
 */
@NullMarked
package io.oncefs.wire;

import org.jspecify.annotations.NullMarked;
