package io.oncefs.ops.browse;

import io.oncefs.client.session.read.FileReadSession;
import io.oncefs.common.Slice;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.file.FileStatus;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Serves a piece of a file that the caller may read. Pieces bound the memory and the duration of a
 * response.
 */
final class FileContentPage extends CallerPage {
  private static final int PIECE_BYTES_MAX = 1 << 20;

  FileContentPage(MasterView master) {
    super(master);
  }

  @Override
  HttpResponse answer(Map<String, String> query, CallerSession session) throws PageFailure {
    long wanted = number(query, "length", PIECE_BYTES_MAX);
    if (wanted > PIECE_BYTES_MAX) {
      throw new PageFailure(400, "INVALID", "length must be at most " + PIECE_BYTES_MAX);
    }
    FileStatus file = FileDetailsPage.readableFile(query, session).status();
    long offset = number(query, "offset", file.firstOffset());
    FileReadSession reader = CallerSession.await(session.client().reader(file.file()));
    long length = CallerSession.await(reader.length());
    int count = (int) Math.max(0, Math.min(wanted, length - offset));
    byte[] bytes = new byte[count];
    ByteBuffer piece = ByteBuffer.wrap(bytes);
    if (count > 0) {
      CallerSession.await(reader.read(offset, count, length))
          .forEach(each -> piece.put(each.buffer()));
    }
    // Checked after the read, so that a truncation during it is noticed too.
    String version = query.get("version");
    if (version != null && !version.equals(FileDetailsPage.version(file.file(), session))) {
      throw new PageFailure(409, "CHANGED", file.path() + " was replaced or truncated meanwhile");
    }
    return HttpResponse.attachment(Slice.of(bytes));
  }
}
