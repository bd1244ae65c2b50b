package io.oncefs.ops.cli.file.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.FileBuilder;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileSettings;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings and attributes with which a command creates files.
 *
 * @param umask the permissions that the files must not have
 */
public record NewFile(FileSettings settings, Map<String, String> attributes, int umask) {
  public static final NewFile DEFAULT = new NewFile(FileSettings.DEFAULT, Map.of(), 0);

  private static final int READ_BY_ALL = 0b000_100_100;
  private static final int PRIVATE = 0b110_000_000;

  /** Returns these settings for a copy of a source that needs this umask. */
  public NewFile withUmask(int ofSource) {
    return new NewFile(settings, attributes, ofSource);
  }

  /** Returns the builder of such a file. */
  public FileBuilder at(OnceFs fs, String path) {
    FileBuilder file = fs.newFile(path).settings(settings).umask(umask);
    attributes.forEach((name, value) -> file.attribute(name, value.getBytes(UTF_8)));
    return file;
  }

  /** Creates an empty file and its parents. */
  public void create(OnceFs fs, String path) throws OnceFsException {
    at(fs, path).create();
  }

  /**
   * Creates an empty file that only its owner can use, unless the limits let everybody read.
   *
   * @param limits the permissions of the files whose content or place it is going to take
   */
  public void create(OnceFs fs, String path, List<FilePermissions> limits) throws OnceFsException {
    if (limits.stream().allMatch(each -> (each.mode() & READ_BY_ALL) == READ_BY_ALL)) {
      create(fs, path);
      return;
    }
    at(fs, path).mode(PRIVATE).create();
  }

  /** Creates a missing file, unless an append would create the same. */
  public void prepare(OnceFs fs, String path) throws OnceFsException {
    if (!equals(DEFAULT)) {
      try {
        create(fs, path);
      } catch (AlreadyExists existing) {
        // An existing file keeps its settings.
        return;
      }
    }
  }

  /** Returns the permissions of a path; none if it is missing. */
  public static Optional<FilePermissions> permissionsAt(OnceFs fs, String path)
      throws OnceFsException {
    try {
      return Optional.of(fs.permissions(path));
    } catch (NotFound absent) {
      return Optional.empty();
    }
  }
}
