package io.oncefs.chunk.tier;

import io.oncefs.chunk.engine.ChunkLoader;
import io.oncefs.chunk.engine.CopyFrameReader;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageFooter.Page;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageFooter.SequenceRange;
import io.oncefs.wire.codec.ImageCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Presents a sealed replica as an image. It reads the replica once to compute the footer, and again
 * while the image is uploaded, so it holds neither the bytes nor the records in memory.
 */
final class ImageWriter implements BucketClient.Content {
  /** A page with more writers has no ranges, which keeps the footer small. */
  private static final int RANGES_MAX = 64;

  private final LocalReplicas replicas;
  private final ChunkId chunk;
  private final Position end;
  private final int blockBytes;

  /** What follows the payload, by offset. */
  private final NavigableMap<Long, Part> parts = new TreeMap<>();

  private final List<Integer> blockCrcs = new ArrayList<>();
  private final CRC32C blockCrc = new CRC32C();
  private int blockFill;
  private long length;

  private interface Part {
    Slice bytes() throws IOException;
  }

  ImageWriter(LocalReplicas replicas, ChunkId chunk, Position end, int blockBytes)
      throws IOException {
    this.replicas = replicas;
    this.chunk = chunk;
    this.end = end;
    this.blockBytes = blockBytes;
    this.length = end.length();
    replicas.read(chunk, this::sealedReplica);
    List<Page> pages = addPages();
    Section first =
        add(ImageCodec.writeFirstBatch(replicas.read(chunk, store -> store.firstBatch(chunk))));
    Section writers =
        add(
            ImageCodec.writeWriters(
                replicas.read(chunk, store -> ChunkLoader.writersAsOf(store, chunk, end, 0))));
    Slice footer =
        ImageCodec.writeFooter(
            new ImageFooter(chunk, end, blockBytes, blockCrcs, pages, first, writers));
    add(footer);
    add(ImageFormat.trailer(footer, ImageFormat.PLAIN));
  }

  private @Nullable StoredReplica sealedReplica(ChunkStore store) throws ReadFailed, StoreDamaged {
    StoredReplica replica = store.replica(chunk);
    if (replica != null && replica.phase() != StoredReplica.Phase.SEALED) {
      throw new ReadFailed("the replica of " + chunk + " is not sealed yet", null);
    }
    return replica != null && replica.prepared().equals(end) ? replica : null;
  }

  private List<Page> addPages() throws IOException {
    List<Page> pages = new ArrayList<>();
    for (long lsn = 1; lsn < end.lsn(); ) {
      ChunkRequest.FetchBatches next =
          new ChunkRequest.FetchBatches(chunk, end, lsn, 2 * blockBytes);
      Batches frame = replicas.read(chunk, store -> CopyFrameReader.next(store, next));
      frame.batches().forEach(each -> checksum(each.payload()));
      List<List<IdempotencyRecord>> records = frame.batches().stream().map(Batch::records).toList();
      long to = lsn + records.size();
      Section section = add(ImageCodec.writePage(records), () -> page(next.fromLsn(), to));
      pages.add(new Page(section, frame.before(), ranges(records)));
      lsn = to;
    }
    if (blockFill > 0) {
      blockCrcs.add((int) blockCrc.getValue());
    }
    return pages;
  }

  private void checksum(Slice bytes) {
    for (int done = 0; done < bytes.length(); ) {
      int count = Math.min(bytes.length() - done, blockBytes - blockFill);
      blockCrc.update(bytes.array(), bytes.arrayOffset() + done, count);
      done += count;
      blockFill += count;
      if (blockFill == blockBytes) {
        blockCrcs.add((int) blockCrc.getValue());
        blockCrc.reset();
        blockFill = 0;
      }
    }
  }

  private static @Nullable List<SequenceRange> ranges(List<List<IdempotencyRecord>> batches) {
    Map<Long, SequenceRange> ranges = new TreeMap<>();
    for (List<IdempotencyRecord> batch : batches) {
      for (IdempotencyRecord each : batch) {
        long hash = each.writer().hash64();
        if (each.kind() == RecordKind.APPEND || each.kind() == RecordKind.REFUSED) {
          ranges.merge(
              hash,
              new SequenceRange(hash, each.sequence(), each.sequence()),
              (one, other) ->
                  new SequenceRange(
                      hash,
                      Math.min(one.first(), other.first()),
                      Math.max(one.last(), other.last())));
        }
      }
    }
    return ranges.size() > RANGES_MAX ? null : List.copyOf(ranges.values());
  }

  private Slice page(long fromLsn, long toLsn) throws IOException {
    return ImageCodec.writePage(
        replicas.read(
            chunk,
            store -> {
              List<List<IdempotencyRecord>> batches = new ArrayList<>();
              store.records(
                  chunk, fromLsn, toLsn, (before, records) -> batches.add(List.copyOf(records)));
              return batches.size() == toLsn - fromLsn ? batches : null;
            }));
  }

  private Section add(Slice bytes) {
    return add(bytes, () -> bytes);
  }

  private Section add(Slice bytes, Part again) {
    Section section = Section.of(length, bytes);
    // An empty section is replaced by the next one.
    parts.put(length, again);
    length = section.end();
    return section;
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public Slice read(long offset) throws IOException {
    return read(offset, blockBytes);
  }

  @Override
  public Slice read(long offset, int payloadMax) throws IOException {
    Map.Entry<Long, Part> part = parts.floorEntry(offset);
    if (part != null) {
      return BucketClient.Content.of(part.getValue().bytes()).read(offset - part.getKey());
    }
    return replicas.read(
        chunk,
        store -> {
          Slice bytes = store.read(chunk, offset, end.length(), payloadMax);
          return bytes.length() == 0 ? null : bytes;
        });
  }
}
