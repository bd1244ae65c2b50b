package io.oncefs.client.session;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.file.Revisions;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An in-memory cluster with one file. It answers at once, and fails only as a test tells it to. */
public final class FakeCluster {
  public static final FileId FILE = new FileId(1);
  public static final int SERVERS = 4;

  public final List<FakeChunk> chunks = new ArrayList<>();

  /** The chunks that the masters forgot in a restore. Their replicas remain. */
  public final List<FakeChunk> lost = new ArrayList<>();

  public final FakePrimary primary = new FakePrimary();
  public final Set<String> corrupting = new HashSet<>();

  /** The servers that have lost their replicas, without the masters knowing it. */
  final Set<String> emptyServers = new HashSet<>();

  /** The first readable offset. */
  long firstOffset;

  /** Reported only for a trimmed file. */
  Revisions revisions = Revisions.NONE;

  /** How many grants writers have returned. */
  public int grantsReturned;

  /** The reads and prefetches that have arrived, with their servers. */
  final List<Map.Entry<String, ChunkRequest>> readRequests = new ArrayList<>();

  public final List<MasterRequest> masterRequests = new ArrayList<>();
  public final Set<WriterId> closedWriters = new HashSet<>();
  public boolean deleted;

  /** Whether the deleted file has left the trash. */
  boolean expunged;

  public boolean tooFewServers;

  /** How many more requests for a tail a quota refuses. */
  public int quotaRefusals;

  /** Whether chunks cannot be sealed, as when no replica answers. */
  boolean sealsFail;

  /** Whether a request for an unknown chunk is refused; otherwise it gets no answer. */
  public boolean unknownChunkRefuses;

  int reads;
  long capacity = 1 << 20;
  private long ids;

  public FakeCluster() {
    this(0);
  }

  /**
   * Creates a cluster whose chunk ids start above {@code idsBefore}, so that two clusters can
   * coexist.
   */
  public FakeCluster(long idsBefore) {
    this.ids = idsBefore;
  }

  public static String server(long number) {
    return "cs" + number % SERVERS;
  }

  public FakeChunk tail() {
    return chunks.get(chunks.size() - 1);
  }

  public byte[] content() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    chunks.forEach(each -> all.writeBytes(each.bytes.toByteArray()));
    return all.toByteArray();
  }

  /** Moves the file to the trash and seals its tail, as the masters soon would. */
  public void delete() {
    deleted = true;
    tail().seal();
    tail().primaryKnowsSeal = true;
  }

  /** Restores the masters to a state in which the file had this many chunks. */
  public void restore(int known) {
    List<FakeChunk> opened = chunks.subList(known, chunks.size());
    lost.addAll(opened);
    opened.clear();
    ids += 1L << 32;
  }

  private boolean isKnown(ChunkId id) {
    return chunks.stream().anyMatch(each -> each.id().equals(id));
  }

  FakeChunk chunk(ChunkId id) {
    return chunks.stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
  }

  /** Seals the tail and opens the next one. */
  public FakeChunk rollOver() {
    if (!chunks.isEmpty()) {
      tail().seal();
    }
    ids++;
    FakeChunk before = chunks.isEmpty() ? null : tail();
    List<ReplicaLocation> replicas = new ArrayList<>();
    for (long i = 0; i < 3; i++) {
      replicas.add(
          new ReplicaLocation(
              new StoreId(new Id128(0, (ids + i) % SERVERS)), new Generation(1), server(ids + i)));
    }
    FakeChunk next =
        new FakeChunk(
            new ChunkDescription(
                new ChunkId(ids),
                FILE,
                before == null ? 0 : before.end(),
                capacity,
                replicas,
                before == null || before.sealedAt == null
                    ? null
                    : new Predecessor(
                        before.id(), before.sealedAt, before.description.replicas())));
    if (before != null) {
      before.rows.forEach((writer, row) -> next.rows.put(writer, row.copy()));
      next.lastEpoch = before.lastEpoch;
    }
    chunks.add(next);
    return next;
  }

  public MasterReply master(MasterRequest request) {
    masterRequests.add(request);
    if (deleted && (expunged || !isAnsweredForTrash(request))) {
      return failed(MasterReply.Failed.Code.NOT_FOUND, "no such file");
    }
    if (request instanceof MasterRequest.ListChunks list) {
      return list(list);
    }
    if (request instanceof MasterRequest.OpenTail open) {
      return openTail(open);
    }
    if (request instanceof MasterRequest.DescribeChunk describe) {
      return new MasterReply.Chunk(chunk(describe.chunk()).info());
    }
    if (request instanceof MasterRequest.SealChunk seal) {
      return seal(seal);
    }
    return failed(MasterReply.Failed.Code.INVALID, "not in this fake: " + request);
  }

  /** Whether the masters answer this request for a file in the trash. */
  private static boolean isAnsweredForTrash(MasterRequest request) {
    return request instanceof MasterRequest.DescribeChunk
        || request instanceof MasterRequest.SealChunk
        || (request instanceof MasterRequest.ListChunks list && list.deletedToo());
  }

  private MasterReply list(MasterRequest.ListChunks list) {
    List<ChunkInfo> found = new ArrayList<>();
    if (list.offset() == Long.MAX_VALUE) {
      if (!chunks.isEmpty()) {
        found.add(tail().info());
      }
    } else {
      for (FakeChunk each : chunks) {
        boolean before = each.sealedAt != null && each.end() <= list.offset();
        if (!before && found.size() < list.max()) {
          found.add(each.info());
        }
      }
    }
    if (firstOffset == 0) {
      return new MasterReply.Chunks(found, true, null, null);
    }
    found.removeIf(each -> !each.isOpen() && each.end() <= firstOffset);
    ChunkInfo last = tail().info();
    return new MasterReply.Chunks(
        found,
        true,
        new FileLayout(
            firstOffset,
            last.end(),
            false,
            FileLayout.Truncations.NONE,
            last,
            revisions,
            FileLayout.NOT_REINSTATED),
        null);
  }

  private MasterReply openTail(MasterRequest.OpenTail open) {
    if (tooFewServers) {
      return failed(MasterReply.Failed.Code.UNAVAILABLE, "needs 2 chunkservers, 1 is live");
    }
    FakeChunk last = chunks.isEmpty() ? null : tail();
    if (last != null && last.sealedAt == null) {
      return new MasterReply.Chunk(last.info());
    }
    if (quotaRefusals > 0) {
      quotaRefusals--;
      return failed(MasterReply.Failed.Code.QUOTA_EXCEEDED, "no room for the waiting record");
    }
    ChunkId lastId = last == null ? null : last.id();
    if (!java.util.Objects.equals(lastId, open.predecessor())) {
      return failed(MasterReply.Failed.Code.STALE, "the last chunk is " + lastId);
    }
    return new MasterReply.Chunk(rollOver().info());
  }

  private MasterReply seal(MasterRequest.SealChunk seal) {
    if (!isKnown(seal.chunk())) {
      return failed(MasterReply.Failed.Code.NOT_FOUND, "no such chunk: " + seal.chunk());
    }
    if (sealsFail) {
      return failed(MasterReply.Failed.Code.UNAVAILABLE, "no replica answers");
    }
    FakeChunk chunk = chunk(seal.chunk());
    chunk.seal();
    if (seal.wantTail() && !deleted && chunk == tail()) {
      rollOver();
    }
    Position at = chunk.sealedAt;
    ChunkInfo next = tail().sealedAt == null ? tail().info() : null;
    return new MasterReply.SealDecided(
        seal.chunk(), at == null ? Position.ZERO : at, seal.wantTail() ? next : null);
  }

  /** Returns the server's reply, or null if it never answers. */
  public @Nullable ChunkReply chunkServer(String server, ChunkRequest request) {
    FakeChunk chunk =
        Stream.concat(chunks.stream(), lost.stream())
            .filter(each -> each.id().equals(request.chunk()))
            .findFirst()
            .orElse(null);
    if (chunk == null) {
      return unknownChunkRefuses ? FakePrimary.refused(Code.NOT_TAIL, 0) : null;
    }
    if (request instanceof ChunkRequest.Append append) {
      return primary.append(chunk, append);
    }
    if (request instanceof ChunkRequest.OpenWriter open) {
      return primary.open(chunk, open);
    }
    if (request instanceof ChunkRequest.CloseWriter close) {
      if (chunk.sealedAt != null) {
        return FakePrimary.refused(Code.NOT_TAIL, 0);
      }
      closedWriters.add(close.writer());
      return new Done();
    }
    if (request instanceof ChunkRequest.ReturnTurn) {
      grantsReturned++;
      return new Done();
    }
    if (request instanceof ChunkRequest.CommittedLength) {
      chunk.directWriteSequence = 0;
      return chunk.refusing
          ? FakePrimary.refused(Code.NOT_HERE, 0)
          : new CommittedTo(chunk.bytes.size());
    }
    if (request instanceof ChunkRequest.FindRecords find) {
      return find(chunk, find);
    }
    if (request instanceof ChunkRequest.Inspect) {
      ReplicaState state = chunk.sealedAt == null ? ReplicaState.OPEN : ReplicaState.SEALED;
      return new Inspected(state, Position.ZERO, 0, chunk.description);
    }
    if (request instanceof ChunkRequest.Read || request instanceof ChunkRequest.Prefetch) {
      readRequests.add(Map.entry(server, request));
      return request instanceof ChunkRequest.Read read ? read(server, chunk, read) : new Done();
    }
    throw new IllegalStateException("not in this fake: " + request);
  }

  private static ChunkReply find(FakeChunk chunk, ChunkRequest.FindRecords find) {
    List<RecordedResult> all =
        chunk.records.getOrDefault(find.writer(), new TreeMap<>()).values().stream()
            .filter(each -> each.epoch().compareTo(find.latest()) <= 0)
            .map(FakeChunk.Recorded::result)
            .filter(each -> each.sequence() != chunk.directWriteSequence)
            .filter(each -> each.sequence() >= find.fromSequence())
            .filter(each -> each.sequence() <= find.toSequence())
            .toList();
    return new FoundRecords(
        all.subList(0, Math.min(all.size(), find.max())),
        all.size() <= find.max(),
        chunk.sealedAt != null,
        0,
        List.of(),
        0);
  }

  /**
   * Reads like a replica that may not know the seal. Only the primary knows the committed length.
   */
  private ChunkReply read(String server, FakeChunk chunk, ChunkRequest.Read read) {
    reads++;
    if (emptyServers.contains(server)) {
      return new ChunkReply.Refused(ChunkReply.Refused.Code.NOT_HERE, 0, "nothing here");
    }
    ByteArrayOutputStream held = new ByteArrayOutputStream();
    held.writeBytes(chunk.bytes.toByteArray());
    held.writeBytes(chunk.uncommitted);
    byte[] all = held.toByteArray();
    boolean sealed = chunk.replicasKnowSeal();
    boolean isPrimary = server.equals(chunk.description.primary().address());
    long known = Math.max(isPrimary ? chunk.bytes.size() : 0, read.provenLength());
    int servable = (int) (sealed ? all.length : Math.min(known, all.length));
    int from = (int) Math.min(servable, read.offset());
    int count = Math.min(read.max(), servable - from);
    Slice bytes = Slice.copyOf(all, from, count);
    int crc = bytes.crc32c() + (corrupting.contains(server) ? 1 : 0);
    return new ReadBytes(bytes, crc, servable, sealed);
  }

  private static MasterReply failed(MasterReply.Failed.Code code, String message) {
    return new MasterReply.Failed(code, message);
  }
}
