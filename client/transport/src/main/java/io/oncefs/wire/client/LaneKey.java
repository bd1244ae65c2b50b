package io.oncefs.wire.client;

import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;

/** Identifies the calls that share a stream or a bulk connection. */
record LaneKey(Destination to, ChunkRequest.Lane lane) {}
