package io.oncefs.ops.cli.file.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.util.Map;

/** The settings and attributes with which a command creates files. */
public record NewFile(FileSettings settings, Map<String, String> attributes) {
  public static final NewFile DEFAULT = new NewFile(FileSettings.DEFAULT, Map.of());

  /**
   * Creates an empty file and its parents. Without attributes, masters of every release can do it.
   */
  public void create(OnceFs fs, String path) throws OnceFsException {
    if (attributes.isEmpty()) {
      fs.create(path, settings);
    } else {
      FileBuilder file = fs.newFile(path).settings(settings);
      attributes.forEach((name, value) -> file.attribute(name, value.getBytes(UTF_8)));
      file.create();
    }
  }
}
