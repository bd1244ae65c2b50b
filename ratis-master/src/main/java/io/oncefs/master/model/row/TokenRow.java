package io.oncefs.master.model.row;

import io.oncefs.common.Slice;
import io.oncefs.protocol.security.BearerToken;

/**
 * A bearer token that the masters issued.
 *
 * @param hash the SHA-256 hash of the token's text
 */
public record TokenRow(Slice hash, BearerToken token) {}
