/** What a master does only with TLS: it verifies bearer tokens, issues chunk tokens and audits. */
@NullMarked
package io.oncefs.master.security;

import org.jspecify.annotations.NullMarked;
