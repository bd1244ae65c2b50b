package io.oncefs.wire.codec;

import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply.Trash;
import io.oncefs.protocol.MasterReply.TrashEntry;
import io.oncefs.protocol.MasterRequest.ListTrash;
import io.oncefs.protocol.MasterRequest.TrashMark;
import io.oncefs.wire.proto.ListTrashRequest;
import io.oncefs.wire.proto.TrashEntryProto;
import io.oncefs.wire.proto.TrashMarkProto;
import io.oncefs.wire.proto.TrashReply;

/** Converts trash listings to and from Protobuf. */
final class TrashCodec {
  private TrashCodec() {}

  static ListTrashRequest write(ListTrash list) {
    ListTrashRequest.Builder message =
        ListTrashRequest.newBuilder().setMax(list.max()).setPrefix(list.prefix());
    TrashMark startAfter = list.startAfter();
    if (startAfter != null) {
      message.setStartAfter(write(startAfter));
    }
    return message.build();
  }

  static ListTrash read(ListTrashRequest list) {
    return new ListTrash(
        list.hasStartAfter() ? read(true, list.getStartAfter()) : null,
        FieldChecks.within(1, Limits.PAGE_MAX, "list_trash.max", list.getMax()),
        FieldChecks.path(list.getPrefix()));
  }

  private static TrashMarkProto write(TrashMark mark) {
    return TrashMarkProto.newBuilder().setPath(mark.path()).setOrder(mark.order()).build();
  }

  private static TrashMark read(boolean present, TrashMarkProto message) {
    TrashMarkProto mark = FieldChecks.present("trash mark", present, message);
    return new TrashMark(
        FieldChecks.path(mark.getPath()),
        FieldChecks.notNegative("trash mark's order", mark.getOrder()));
  }

  static TrashReply write(Trash trash) {
    TrashReply.Builder message =
        TrashReply.newBuilder().setComplete(trash.complete()).setNextOrder(trash.nextOrder());
    for (TrashEntry each : trash.entries()) {
      message.addEntries(
          TrashEntryProto.newBuilder()
              .setMark(write(each.mark()))
              .setDirectory(each.directory())
              .setLength(each.length())
              .setDeletedMillis(each.deletedMillis())
              .setLeftMillis(each.leftMillis()));
    }
    return message.build();
  }

  static Trash read(TrashReply trash) {
    return new Trash(
        FieldChecks.list(
            0, Limits.PAGE_MAX, "trash.entries", trash.getEntriesList(), TrashCodec::read),
        trash.getComplete(),
        FieldChecks.notNegative("trash.next_order", trash.getNextOrder()));
  }

  private static TrashEntry read(TrashEntryProto entry) {
    return new TrashEntry(
        read(entry.hasMark(), entry.getMark()),
        entry.getDirectory(),
        FieldChecks.notNegative("trash.length", entry.getLength()),
        entry.getDeletedMillis(),
        FieldChecks.notNegative("trash.left_millis", entry.getLeftMillis()));
  }
}
