package io.oncefs.hadoop;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSDataOutputStreamBuilder;
import org.apache.hadoop.fs.Path;

/** The builder of {@code createFile} and {@code appendFile}, which adds the writer option. */
final class OutputStreamBuilder
    extends FSDataOutputStreamBuilder<FSDataOutputStream, OutputStreamBuilder> {
  private final BasicOnceFsFileSystem fs;

  OutputStreamBuilder(BasicOnceFsFileSystem fs, Path path) {
    super(fs, path);
    this.fs = fs;
  }

  @Override
  public OutputStreamBuilder getThisBuilder() {
    return this;
  }

  @Override
  public FSDataOutputStream build() throws IOException {
    rejectUnknownMandatoryKeys(Set.of(BasicOnceFsFileSystem.WRITER_OPTION), "for " + getPath());
    String writer = getOptions().getRaw(BasicOnceFsFileSystem.WRITER_OPTION);
    EnumSet<CreateFlag> flags = EnumSet.copyOf(getFlags());
    if (writer != null && !flags.contains(CreateFlag.APPEND)) {
      // createFile overwrites by default, which would discard what the writer has appended.
      flags = EnumSet.of(CreateFlag.CREATE, CreateFlag.APPEND);
    }
    return fs.openOutput(
        getPath(),
        new OutputStreams.Request(
            flags,
            isRecursive(),
            fs.withUmask(getPermission()),
            getReplication(),
            getBlockSize(),
            writer));
  }
}
