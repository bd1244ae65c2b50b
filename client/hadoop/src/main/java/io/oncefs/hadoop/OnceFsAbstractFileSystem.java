package io.oncefs.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.MultipartUploaderBuilder;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.util.ReflectionUtils;
import org.jspecify.annotations.Nullable;

/** The {@code FileContext} view of OnceFS. Unlike its base class, it renames atomically. */
public final class OnceFsAbstractFileSystem extends DelegateToFileSystem {
  static {
    HadoopCompatibility.prepare();
  }

  /** Hadoop calls this for {@code fs.AbstractFileSystem.oncefs.impl}. */
  public OnceFsAbstractFileSystem(URI uri, Configuration conf)
      throws IOException, URISyntaxException {
    // With `new`, the verifier would load the file system's class before the static initializer
    // runs.
    super(
        uri,
        ReflectionUtils.newInstance(OnceFsFileSystem.class, conf),
        conf,
        OnceFsFileSystem.SCHEME,
        false);
  }

  @Override
  public void renameInternal(Path from, Path to) throws IOException {
    renameInternal(from, to, false);
  }

  @Override
  public void renameInternal(Path from, Path to, boolean overwrite) throws IOException {
    delegate(from, to).rename(from, to, overwrite ? Options.Rename.OVERWRITE : Options.Rename.NONE);
  }

  @Override
  public void access(Path path, FsAction action) throws IOException {
    delegate(path).access(path, action);
  }

  @Override
  public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
    return delegate(path).listStatusIterator(path);
  }

  @Override
  public void setXAttr(Path path, String name, byte @Nullable [] value, EnumSet<XAttrSetFlag> flags)
      throws IOException {
    delegate(path).setXAttr(path, name, value, flags);
  }

  @Override
  public byte[] getXAttr(Path path, String name) throws IOException {
    return delegate(path).getXAttr(path, name);
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path) throws IOException {
    return delegate(path).getXAttrs(path);
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path, List<String> names) throws IOException {
    return delegate(path).getXAttrs(path, names);
  }

  @Override
  public List<String> listXAttrs(Path path) throws IOException {
    return delegate(path).listXAttrs(path);
  }

  @Override
  public void removeXAttr(Path path, String name) throws IOException {
    delegate(path).removeXAttr(path, name);
  }

  @Override
  public MultipartUploaderBuilder<?, ?> createMultipartUploader(Path base) throws IOException {
    return delegate(base).createMultipartUploader(base);
  }

  /** Every read already sees all earlier changes. */
  @Override
  public void msync() {}

  private BasicOnceFsFileSystem delegate(Path... paths) {
    for (Path each : paths) {
      checkPath(each);
    }
    return (BasicOnceFsFileSystem) fsImpl;
  }
}
