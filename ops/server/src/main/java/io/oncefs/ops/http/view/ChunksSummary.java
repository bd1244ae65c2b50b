package io.oncefs.ops.http.view;

/**
 * The document behind {@code /v1/chunks/summary}; field names are a published interface.
 *
 * @param leader whether the master that answers leads: what follows {@code ever} and {@code open}
 *     is known to the leader only
 * @param counted whether the leader has looked through all chunks since it leads: before that what
 *     it would count is zero, and means nothing
 * @param ever opened
 * @param open now
 * @param openShort of these, with fewer replicas on servers that run than could be had: they are
 *     sealed, and go on with more
 * @param sealed as the leader counted them when it last looked through all of them
 * @param underGoal of these, with fewer good replicas than they should have
 * @param oneReplica with only one
 * @param unavailable with none on a live server, open ones included
 * @param sharingRack with two good replicas in a rack, though none is on another one
 * @param damaged with a bad replica and no other that was seen to be whole
 * @param copiesWaiting chunks in need of a copy that is not ordered yet, though there are servers
 *     for it
 * @param copiesUnderWay ordered
 * @param dropsUnderWay replicas that servers are to drop
 * @param trashed deletions that can be taken back
 * @param balancing whether replicas are moved to other racks and from full servers to empty ones
 * @param moved so many, ordered since this master leads
 * @param minimumReplicas chunkservers that a new chunk needs by default
 */
public record ChunksSummary(
    int schema,
    boolean leader,
    boolean counted,
    long ever,
    long open,
    long openShort,
    long sealed,
    long underGoal,
    long oneReplica,
    long unavailable,
    long sharingRack,
    long damaged,
    long copiesWaiting,
    long copiesUnderWay,
    long dropsUnderWay,
    long trashed,
    boolean balancing,
    long moved,
    int minimumReplicas) {}
