package io.oncefs.master.log.codec;

import com.google.protobuf.ByteString;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.log.codec.proto.Parts;
import io.oncefs.master.log.codec.proto.TableRows;
import io.oncefs.master.model.row.ChunkSpan;
import io.oncefs.master.model.row.DirectoryCopy;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.master.model.row.SalvageRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.model.row.UsageRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Cut;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.security.Permission;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the rows of extents, file properties, snapshots and transactions. */
public final class FileRowCodecs {
  public static final Codec<ChunkSpan> SPAN =
      RowCodecs.codec(
          TableRows.ChunkSpan.parser(),
          span ->
              span.equals(ChunkSpan.WHOLE)
                  ? TableRows.ChunkSpan.getDefaultInstance()
                  : TableRows.ChunkSpan.newBuilder()
                      .setOffset(span.offset())
                      .setLength(span.length())
                      .build(),
          from ->
              from.hasLength()
                  ? new ChunkSpan(from.getOffset(), from.getLength())
                  : ChunkSpan.WHOLE);

  public static final Codec<TimeMarks> TIME_MARKS =
      RowCodecs.codec(
          TableRows.TimeMarksRow.parser(),
          marks -> TableRows.TimeMarksRow.newBuilder().addAllDeltas(marks.deltas()).build(),
          from -> TimeMarks.ofDeltas(from.getDeltasList()));

  public static final Codec<List<Attribute>> ATTRIBUTES =
      RowCodecs.codec(
          TableRows.AttributesRow.parser(),
          FileRowCodecs::write,
          from ->
              from.getAttributesList().stream()
                  .map(each ->
                      new Attribute(each.getName(), Slice.of(each.getValue().toByteArray())))
                  .toList());

  public static final Codec<RetentionRow> RETENTION =
      RowCodecs.codec(
          TableRows.RetentionRow.parser(),
          row ->
              TableRows.RetentionRow.newBuilder()
                  .setMaxAgeMillis(row.retention().maxAgeMillis())
                  .setMaxBytes(row.retention().maxBytes())
                  .setDeletesEmptied(row.retention().deletesEmptied())
                  .setSinceClusterTimeMillis(row.sinceClusterTimeMillis())
                  .build(),
          from ->
              new RetentionRow(
                  new Retention(
                      from.getMaxAgeMillis(), from.getMaxBytes(), from.getDeletesEmptied()),
                  from.getSinceClusterTimeMillis()));

  public static final Codec<TreeLock> LOCK =
      RowCodecs.codec(
          TableRows.LockRow.parser(),
          lock ->
              TableRows.LockRow.newBuilder()
                  .setMinAgeMillis(lock.minAgeMillis())
                  .setFixedAgeMillis(lock.fixedAgeMillis())
                  .setHold(lock.hold())
                  .build(),
          from -> new TreeLock(from.getMinAgeMillis(), from.getFixedAgeMillis(), from.getHold()));

  public static final Codec<Quota> QUOTA =
      RowCodecs.codec(
          TableRows.QuotaRow.parser(),
          quota ->
              TableRows.QuotaRow.newBuilder()
                  .setNames(quota.names())
                  .setBytes(quota.bytes())
                  .build(),
          from -> new Quota(from.getNames(), from.getBytes()));

  public static final Codec<Saved> SAVED_PROPERTIES =
      RowCodecs.codec(
          TableRows.SavedPropertiesRow.parser(),
          FileRowCodecs::writeSaved,
          FileRowCodecs::readSaved);

  public static final Codec<UsageRow> USAGE =
      RowCodecs.codec(
          TableRows.UsageRow.parser(),
          FileRowCodecs::write,
          from ->
              new UsageRow(
                  new Usage(from.getNames(), from.getBytes()),
                  from.hasCountedThrough() ? from.getCountedThrough() : null));

  public static final Codec<SnapshotRow> SNAPSHOT =
      RowCodecs.codec(
          TableRows.SnapshotRow.parser(),
          row ->
              TableRows.SnapshotRow.newBuilder()
                  .setSource(row.source())
                  .setCreatedMillis(row.createdMillis())
                  .build(),
          from -> new SnapshotRow(from.getSource(), from.getCreatedMillis()));

  public static final Codec<DirectoryCopy> DIRECTORY_COPY =
      RowCodecs.codec(
          TableRows.DirectoryCopy.parser(),
          row ->
              TableRows.DirectoryCopy.newBuilder()
                  .setCopy(row.copy().value())
                  .setCopiedThrough(row.copiedThrough())
                  .build(),
          from -> new DirectoryCopy(new FileId(from.getCopy()), from.getCopiedThrough()));

  public static final Codec<Revisions> REVISIONS =
      RowCodecs.codec(
          Parts.Revisions.parser(), FileRowCodecs::writeRevisions, FileRowCodecs::readRevisions);

  /** Encodes the kind in one byte, and the origin and the offset in eight each. */
  public static final Codec<SalvageRow> SALVAGE =
      new Codec<>() {
        @Override
        public byte[] encode(SalvageRow row) {
          return ByteBuffer.allocate(1 + 2 * Long.BYTES)
              .put((byte) SALVAGE_KINDS.indexOf(row.kind()))
              .putLong(row.origin().value())
              .putLong(row.offset())
              .array();
        }

        @Override
        public SalvageRow decode(byte[] bytes) {
          ByteBuffer row = ByteBuffer.wrap(bytes);
          return new SalvageRow(
              SALVAGE_KINDS.get(row.get()), new FileId(row.getLong()), row.getLong());
        }
      };

  private static final List<SalvageRow.Kind> SALVAGE_KINDS = List.of(SalvageRow.Kind.values());

  private FileRowCodecs() {}

  private static TableRows.SavedPropertiesRow writeSaved(Saved saved) {
    TableRows.SavedPropertiesRow.Builder to =
        TableRows.SavedPropertiesRow.newBuilder()
            .setFinished(saved.finished())
            .setRetentionUser(saved.retentionUser());
    Retention retention = saved.retention();
    if (retention != null) {
      to.getRetentionBuilder()
          .setMaxAgeMillis(retention.maxAgeMillis())
          .setMaxBytes(retention.maxBytes())
          .setDeletesEmptied(retention.deletesEmptied());
    }
    Quota quota = saved.quota();
    if (quota != null) {
      to.getQuotaBuilder().setNames(quota.names()).setBytes(quota.bytes());
    }
    Permission permission = saved.permission();
    if (permission != null) {
      to.setPermission(SecurityRowCodecs.write(permission));
    }
    Policy policy = saved.policy();
    if (policy != null) {
      to.setPolicyTier(policy.tier())
          .setPolicyAfterMillis(policy.afterMillis())
          .setPolicyCompress(policy.compress())
          .setPolicyKey(policy.key());
    }
    return to.build();
  }

  private static Saved readSaved(TableRows.SavedPropertiesRow from) {
    TableRows.RetentionRow retention = from.getRetention();
    return new Saved(
        from.getFinished(),
        from.hasRetention()
            ? new Retention(
                retention.getMaxAgeMillis(), retention.getMaxBytes(), retention.getDeletesEmptied())
            : null,
        from.getRetentionUser(),
        from.hasQuota() ? new Quota(from.getQuota().getNames(), from.getQuota().getBytes()) : null,
        from.getPolicyTier().isEmpty()
            ? null
            : new Policy(
                from.getPolicyTier(),
                from.getPolicyAfterMillis(),
                from.getPolicyCompress(),
                from.getPolicyKey()),
        from.hasPermission() ? SecurityRowCodecs.read(from.getPermission()) : null);
  }

  private static TableRows.AttributesRow write(List<Attribute> attributes) {
    TableRows.AttributesRow.Builder to = TableRows.AttributesRow.newBuilder();
    for (Attribute each : attributes) {
      to.addAttributes(
          TableRows.AttributesRow.Attribute.newBuilder()
              .setName(each.name())
              .setValue(ByteString.copyFrom(each.value().buffer())));
    }
    return to.build();
  }

  private static TableRows.UsageRow write(UsageRow row) {
    TableRows.UsageRow.Builder to =
        TableRows.UsageRow.newBuilder().setNames(row.usage().names()).setBytes(row.usage().bytes());
    String countedThrough = row.countedThrough();
    return (countedThrough == null ? to : to.setCountedThrough(countedThrough)).build();
  }

  static TableRows.FileEdits write(FileEdits edits) {
    TableRows.FileEdits.Builder to =
        TableRows.FileEdits.newBuilder()
            .setFirstOffset(edits.firstOffset())
            .setPinned(Part.write(edits.pinned()))
            .setBorrows(edits.borrows())
            .setAccess(write(edits.access()));
    if (edits.reinstatedLength() != FileLayout.NOT_REINSTATED) {
      to.setReinstatedLength(edits.reinstatedLength());
    }
    for (Cut cut : edits.truncations().cuts()) {
      to.addCuts(
          TableRows.FileEdits.Cut.newBuilder().setNumber(cut.number()).setLength(cut.length()));
    }
    return to.build();
  }

  static FileEdits read(TableRows.FileEdits from) {
    return new FileEdits(
        from.getFirstOffset(),
        new Truncations(
            from.getCutsList().stream()
                .map(cut -> new Cut(cut.getNumber(), cut.getLength()))
                .toList()),
        Part.readChunk(from.getPinned()),
        from.getBorrows(),
        readAccess(from.getAccess()),
        from.hasReinstatedLength() ? from.getReinstatedLength() : FileLayout.NOT_REINSTATED);
  }

  static Parts.Revisions writeRevisions(Revisions revisions) {
    Parts.Revisions.Builder to =
        Parts.Revisions.newBuilder().setPending(revisions.pending()).setOrigin(revisions.origin());
    for (Revisions.Entry each : revisions.entries()) {
      to.addEntriesBuilder().setNumber(each.number()).setStart(each.start());
    }
    return to.build();
  }

  static Revisions readRevisions(Parts.Revisions from) {
    return new Revisions(
        from.getEntriesList().stream()
            .map(each -> new Revisions.Entry(each.getNumber(), each.getStart()))
            .toList(),
        from.getPending(),
        from.getOrigin());
  }

  static String write(Access access) {
    return access == Access.WRITABLE ? "" : access.name();
  }

  static Access readAccess(String name) {
    return name.isEmpty() ? Access.WRITABLE : Access.valueOf(name);
  }
}
