package io.oncefs.wire.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.WriterTable;
import io.oncefs.protocol.tier.FrameIndex;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageFooter.Page;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageFooter.SequenceRange;
import io.oncefs.wire.proto.FirstBatchProto;
import io.oncefs.wire.proto.FrameIndexProto;
import io.oncefs.wire.proto.ImageFooterProto;
import io.oncefs.wire.proto.ImagePageIndexProto;
import io.oncefs.wire.proto.ImagePageProto;
import io.oncefs.wire.proto.ImageSectionProto;
import io.oncefs.wire.proto.SequenceRangeProto;
import io.oncefs.wire.proto.WriterTableProto;
import java.util.List;
import java.util.function.Function;

/**
 * Converts the sections of a chunk image to and from bytes. Equal values always give equal bytes.
 */
public final class ImageCodec {
  private ImageCodec() {}

  public static Slice writePage(List<List<IdempotencyRecord>> batches) {
    return bytes(
        ImagePageProto.newBuilder()
            .addAllBatches(
                batches.stream()
                    .map(each -> PrepareCodec.write(new Batch(each, Slice.EMPTY)))
                    .toList())
            .build());
  }

  /** Returns the records of each batch. */
  public static List<List<IdempotencyRecord>> readPage(Slice bytes) throws MalformedMessage {
    return parse(
        ImagePageProto.parser(),
        bytes,
        page -> page.getBatchesList().stream().map(PrepareCodec::readRecords).toList());
  }

  public static Slice writeFirstBatch(FirstBatch first) {
    return bytes(PrepareCodec.write(first));
  }

  public static FirstBatch readFirstBatch(Slice bytes) throws MalformedMessage {
    return parse(FirstBatchProto.parser(), bytes, PrepareCodec::read);
  }

  public static Slice writeWriters(WriterTable table) {
    return bytes(WriterCodec.write(table));
  }

  public static WriterTable readWriters(Slice bytes) throws MalformedMessage {
    return parse(WriterTableProto.parser(), bytes, table -> WriterCodec.readTable(true, table));
  }

  public static Slice writeFooter(ImageFooter footer) {
    return bytes(
        ImageFooterProto.newBuilder()
            .setChunk(footer.chunk().value())
            .setSealedAt(ValueCodec.write(footer.sealedAt()))
            .setBlockBytes(footer.blockBytes())
            .addAllBlockCrc32C(footer.blockCrcs())
            .addAllPages(footer.pages().stream().map(ImageCodec::write).toList())
            .setFirstBatch(write(footer.firstBatch()))
            .setWriters(write(footer.writers()))
            .build());
  }

  public static ImageFooter readFooter(Slice bytes) throws MalformedMessage {
    return parse(
        ImageFooterProto.parser(),
        bytes,
        from ->
            new ImageFooter(
                new ChunkId(from.getChunk()),
                ValueCodec.readPosition("footer.sealed_at", from.hasSealedAt(), from.getSealedAt()),
                FieldChecks.within(
                    1, Limits.READ_BYTES_MAX, "footer.block_bytes", from.getBlockBytes()),
                from.getBlockCrc32CList(),
                from.getPagesList().stream().map(ImageCodec::read).toList(),
                read(from.getFirstBatch()),
                read(from.getWriters())));
  }

  public static Slice writeFrameIndex(FrameIndex index) {
    return bytes(
        FrameIndexProto.newBuilder()
            .setInnerBytes(index.innerBytes())
            .setFrameBytes(index.frameBytes())
            .addAllLengths(index.lengths())
            .setEncoding(KeyCodec.write(index.encoding()))
            .setWrappedKey(index.wrappedKey())
            .build());
  }

  public static FrameIndex readFrameIndex(Slice bytes) throws MalformedMessage {
    return parse(
        FrameIndexProto.parser(),
        bytes,
        from -> {
          ImageEncoding encoding = KeyCodec.read(from.getEncoding());
          Checks.argument(encoding.known() && !encoding.isPlain(), "its frames have no encoding");
          return new FrameIndex(
              from.getInnerBytes(),
              from.getFrameBytes(),
              from.getLengthsList(),
              encoding,
              KeyCodec.wrapped(from.getWrappedKey()));
        });
  }

  private static ImagePageIndexProto write(Page page) {
    List<SequenceRange> ranges = page.ranges();
    ImagePageIndexProto.Builder to =
        ImagePageIndexProto.newBuilder()
            .setSection(write(page.section()))
            .setBefore(ValueCodec.write(page.before()))
            .setIndexed(ranges != null);
    for (SequenceRange each : ranges == null ? List.<SequenceRange>of() : ranges) {
      to.addRanges(
          SequenceRangeProto.newBuilder()
              .setWriterHash(each.writerHash())
              .setFirst(each.first())
              .setLast(each.last()));
    }
    return to.build();
  }

  private static Page read(ImagePageIndexProto from) {
    List<SequenceRange> ranges =
        from.getRangesList().stream()
            .map(each -> new SequenceRange(each.getWriterHash(), each.getFirst(), each.getLast()))
            .toList();
    return new Page(
        read(from.getSection()),
        ValueCodec.readPosition("page.before", from.hasBefore(), from.getBefore()),
        from.getIndexed() ? ranges : null);
  }

  private static ImageSectionProto write(Section section) {
    return ImageSectionProto.newBuilder()
        .setOffset(section.offset())
        .setLength(section.length())
        .setCrc32C(section.crc32c())
        .build();
  }

  private static Section read(ImageSectionProto from) {
    return new Section(
        FieldChecks.notNegative("section.offset", from.getOffset()),
        FieldChecks.within(0, Limits.MESSAGE_BYTES_MAX, "section.length", from.getLength()),
        from.getCrc32C());
  }

  private static Slice bytes(MessageLite message) {
    return Slice.of(message.toByteArray());
  }

  private static <M, V> V parse(Parser<M> parser, Slice bytes, Function<M, V> conversion)
      throws MalformedMessage {
    try {
      return MalformedMessage.guard(
          parser.parseFrom(bytes.array(), bytes.arrayOffset(), bytes.length()), conversion);
    } catch (InvalidProtocolBufferException unreadable) {
      throw MalformedMessage.unreadable(unreadable);
    }
  }
}
