/**
 * Records the changes to directory trees as events, and reads them.
 *
 * <p>An event stores the permissions of its directories. Checking the present ones would reveal
 * names that were created and deleted while a directory was private, and a deleted directory has
 * none.
 *
 * <p>Listings travel in the feed. A recursive listing is not atomic, so a cursor that is taken
 * before it would miss the files of a directory that is renamed meanwhile. The masters instead list
 * one page in the same read as the latest events, and the reader names directories by their ids.
 */
@NullMarked
package io.oncefs.master.core.feed;

import org.jspecify.annotations.NullMarked;
