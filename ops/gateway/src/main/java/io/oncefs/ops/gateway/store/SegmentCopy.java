package io.oncefs.ops.gateway.store;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileUpload;
import io.oncefs.client.OnceFs;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.encryption.DecryptionCheck;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Copies a segment to an ordinary object by writing its bytes again. A clone would seal the log's
 * open chunk, and take time for each of its other chunks.
 */
public final class SegmentCopy {
  private final Caller caller;
  private final OnceFs fs;

  public SegmentCopy(Caller caller) {
    this.caller = caller;
    this.fs = caller.fs();
  }

  /**
   * Fails if the copy would replace the segment's own file, or be stored in a tier without a key.
   */
  static void checkTarget(OnceFs fs, ObjectInfo segment, ObjectPath target) throws IOException {
    String source = segment.file().path();
    String refusal =
        source.equals(target.path())
            ? "A segment cannot replace its own file."
            : new DecryptionCheck(fs).refusal(source, target.path());
    if (refusal != null) {
      throw new S3Error(Code.InvalidRequest, refusal);
    }
  }

  /**
   * Stores the content of a segment as an object that gives no other user more than its file does.
   */
  public ObjectInfo run(
      ObjectInfo segment,
      Content content,
      ObjectPath target,
      Map<String, String> headers,
      Preconditions conditions)
      throws IOException {
    if (target.isDirectory()) {
      throw ObjectStore.directoryWithContent();
    }
    ObjectStore objects = new ObjectStore(caller);
    objects.checkWritable(target, conditions);
    checkTarget(fs, segment, target);
    List<FilePermissions> limits = permissionsOf(segment.file(), target);
    Staging staging = new Staging(caller);
    String staged = staging.newPath();
    fs.mkdirs(staging.directory());
    FileInfo copy;
    try (FileUpload upload = staging.newFile(staged, content, headers, false).upload()) {
      upload.write(content);
      try {
        copy = upload.publish();
      } catch (Trimmed byRetention) {
        throw Staging.trimmed();
      }
    }
    objects.publish(staged, target, conditions, limits);
    return new ObjectInfo(copy, content.digests());
  }

  private List<FilePermissions> permissionsOf(FileInfo file, ObjectPath target) throws IOException {
    if (!caller.secure()) {
      return List.of();
    }
    FilePermissions permissions = fs.permissionsForCopy(file.path(), target.path());
    if (fs.stat(file.path()).id() != file.id()) {
      throw S3Error.contended(file.name());
    }
    return List.of(permissions);
  }
}
