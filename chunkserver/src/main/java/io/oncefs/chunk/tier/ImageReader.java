package io.oncefs.chunk.tier;

import io.oncefs.chunk.engine.DigestVerifier;
import io.oncefs.chunk.engine.RecordPage;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterTable;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageFooter.Page;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.wire.codec.ImageCodec;
import io.oncefs.wire.codec.MalformedMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Reads one image. It checks every section against its checksum before it uses it. */
final class ImageReader {
  private final ImageLocation image;
  private final Source source;
  private final ImageCache cache;
  private final ImageFooter footer;
  private final @Nullable FrameReader frames;

  /** Downloads ranges of the image, as {@link BucketClient#get} does. */
  interface Source {
    Slice get(long offset, int length) throws IOException;

    /** Returns a block of the chunk's bytes if it was read in advance, and otherwise null. */
    default @Nullable Slice prefetched(long offset, int length) {
      return null;
    }
  }

  /**
   * Opens an image. Even the cached parts of an encrypted one need its key.
   *
   * @param keyring null to accept only format 1
   */
  ImageReader(ImageLocation image, Source source, ImageCache cache, @Nullable Keyring keyring)
      throws IOException {
    this.image = image;
    this.source = source;
    this.cache = cache;
    ImageIndex index = cache.index(image, () -> ImageIndex.read(image, source, keyring));
    this.footer = index.footer();
    this.frames = index.frames();
    if (frames != null) {
      frames.unlock();
    }
  }

  /**
   * Opens an image with an empty cache, so that the bytes come from the source.
   *
   * @param throttle waits until this many bytes may be transferred
   */
  static ImageReader uncached(
      ImageLocation image, Source source, IntConsumer throttle, @Nullable Keyring keyring)
      throws IOException {
    return new ImageReader(
        image,
        (offset, length) -> {
          throttle.accept(length);
          return source.get(offset, length);
        },
        new ImageCache(2L * Limits.READ_BYTES_MAX),
        keyring);
  }

  /**
   * Returns a source of consecutive blocks of the chunk's bytes, or null if they are stored as they
   * are.
   */
  PrefetchedBlocks.@Nullable Source decodedBlocks() {
    FrameReader reader = frames;
    return reader == null
        ? null
        : (offset, length, blockBytes, receiver) -> {
          Source downloaded = reader.download(source, offset, length);
          for (int done = 0; done < length; done += blockBytes) {
            receiver.accept(
                offset + done, downloaded.get(offset + done, Math.min(blockBytes, length - done)));
          }
        };
  }

  Position sealedAt() {
    return footer.sealedAt();
  }

  /** Returns bytes from an offset below the chunk's length, at most to the end of their block. */
  Slice payload(long offset, int max) throws IOException {
    Section block = footer.blockAt(offset);
    return block.part(read(block), offset, max);
  }

  /** Returns the blocks that hold a range of the chunk's bytes, as far as the chunk reaches. */
  List<Section> blocksOf(long offset, int length) {
    List<Section> blocks = new ArrayList<>();
    long end = Math.min(offset + length, footer.sealedAt().length());
    for (long at = offset; at < end; at = blocks.get(blocks.size() - 1).end()) {
      blocks.add(footer.blockAt(at));
    }
    return blocks;
  }

  WriterTable writers() throws IOException {
    return decode(image, ImageCodec::readWriters, read(footer.writers()));
  }

  /** Searches the pages whose ranges include one of the sequence numbers. */
  ChunkReply find(ChunkRequest.FindRecords request) throws IOException {
    RecordPage found = new RecordPage(request, footer.sealedAt().lsn());
    FirstBatch first = request.withInherited() ? batches(0, 1).first() : null;
    for (Page page :
        footer.pages().subList(Math.max(0, pageOf(request.fromLsn())), footer.pages().size())) {
      if (page.mayHold(request.writer(), request.fromSequence(), request.toSequence())) {
        long lsn = page.before().lsn();
        for (List<IdempotencyRecord> batch : records(page)) {
          if (lsn >= request.fromLsn() && !found.add(lsn, batch)) {
            return found.reply(true, first);
          }
          lsn++;
        }
      }
    }
    return found.reply(true, first);
  }

  /**
   * Returns batch 0, or some batches from an LSN below the seal, at most to the end of their page.
   */
  Batches batches(long fromLsn, int maxBytes) throws IOException {
    if (fromLsn == 0) {
      return new Batches(
          Position.ZERO,
          decode(image, ImageCodec::readFirstBatch, read(footer.firstBatch())),
          List.of());
    }
    int index = pageOf(fromLsn);
    List<Batch> batches = new ArrayList<>();
    Position before = index < 0 ? Position.ZERO : footer.pages().get(index).before();
    long bytes = 0;
    for (List<IdempotencyRecord> records :
        index < 0 ? List.<List<IdempotencyRecord>>of() : records(footer.pages().get(index))) {
      int length =
          records.stream()
              .filter(each -> each.kind() == RecordKind.APPEND)
              .mapToInt(IdempotencyRecord::length)
              .sum();
      if (before.lsn() < fromLsn) {
        before =
            new Position(
                before.lsn() + 1,
                before.length() + length,
                new Batch(records, Slice.EMPTY).after(before).digest());
      } else if (batches.isEmpty() || bytes < maxBytes) {
        batches.add(new Batch(records, payloadOf(before.length() + bytes, length)));
        bytes += length;
      }
    }
    if (batches.isEmpty()) {
      throw new ImageDamaged(image, "lacks batch " + fromLsn);
    }
    return new Batches(before, null, batches);
  }

  /**
   * Reads the whole image, and compares its digest with the seal and its bytes with the records'
   * checksums.
   */
  void verify() throws IOException {
    Position at = Position.ZERO;
    while (at.lsn() < footer.sealedAt().lsn()) {
      Batches frame = batches(at.lsn(), Integer.MAX_VALUE);
      if (!frame.before().equals(at)
          || !frame.batches().stream().allMatch(DigestVerifier::bytesMatch)) {
        throw new ImageDamaged(image, "does not match its records after " + at);
      }
      at = frame.end();
    }
    if (!at.equals(footer.sealedAt())) {
      throw new ImageDamaged(image, "does not match the digest of its seal");
    }
    read(footer.writers());
  }

  /** Returns the index of the page with this batch, or -1 if it precedes all pages. */
  private int pageOf(long lsn) {
    return (int) footer.pages().stream().takeWhile(each -> each.before().lsn() <= lsn).count() - 1;
  }

  private List<List<IdempotencyRecord>> records(Page page) throws IOException {
    return decode(image, ImageCodec::readPage, read(page.section()));
  }

  private Slice payloadOf(long offset, int length) throws IOException {
    if (length < 0 || offset + length > footer.sealedAt().length()) {
      throw new ImageDamaged(image, "has records beyond its end");
    }
    byte[] bytes = new byte[length];
    for (int done = 0; done < length; ) {
      Slice piece = payload(offset + done, length - done);
      piece.copyTo(bytes, done);
      done += piece.length();
    }
    return Slice.of(bytes);
  }

  private Slice read(Section section) throws IOException {
    return section.length() == 0
        ? Slice.EMPTY
        : cache.section(
            image,
            section,
            () -> checked(image, section, range(section.offset(), section.length())));
  }

  private Slice range(long offset, int length) throws IOException {
    Slice early = source.prefetched(offset, length);
    return early != null
        ? early
        : exactly(
            image,
            frames == null ? source : frames.download(source, offset, length),
            offset,
            length);
  }

  static Slice exactly(ImageLocation image, Source source, long offset, int length)
      throws IOException {
    Slice bytes = source.get(offset, length);
    if (bytes.length() != length) {
      throw new ImageDamaged(image, "is missing or too short");
    }
    return bytes;
  }

  static Slice checked(ImageLocation image, Section section, Slice bytes) throws ImageDamaged {
    if (bytes.crc32c() != section.crc32c()) {
      throw new ImageDamaged(image, "does not match its checksum at offset " + section.offset());
    }
    return bytes;
  }

  interface Decoder<T> {
    T decode(Slice bytes) throws MalformedMessage;
  }

  static <T> T decode(ImageLocation image, Decoder<T> decoder, Slice bytes) throws ImageDamaged {
    try {
      return decoder.decode(bytes);
    } catch (MalformedMessage malformed) {
      throw new ImageDamaged(image, "cannot be decoded: " + malformed.getMessage());
    }
  }
}
