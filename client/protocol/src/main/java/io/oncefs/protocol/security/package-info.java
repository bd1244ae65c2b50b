/**
 * Users, permissions, and the signed tokens and handles that prove access.
 *
 * <p>A writer's owner follows from its name. Adding the user to each name silently would hide the
 * writer's sequence numbers after a migration or a {@code chown}, and a retry would be appended
 * twice. Transaction names are left unchanged for the same reason.
 *
 * <p>Chunk tokens name a chunk, not a file. A shared chunk belongs to several files, which only the
 * masters know.
 *
 * <p>File handles guard ids. Ids are consecutive, and stored data refers to them, so they cannot be
 * made secret. Checking the path on each use would break the streams of renamed and deleted files.
 * A handle proves an earlier lookup instead.
 */
@NullMarked
package io.oncefs.protocol.security;

import org.jspecify.annotations.NullMarked;
