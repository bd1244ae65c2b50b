package io.oncefs.client.nio;

import java.io.IOException;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The basic, owner and POSIX views of a path. They differ only in the names that they accept. */
record AttributeView(ClusterPath path, String name) implements PosixFileAttributeView {
  static final Map<Class<?>, String> NAMES =
      Map.of(
          BasicFileAttributeView.class,
          "basic",
          FileOwnerAttributeView.class,
          "owner",
          PosixFileAttributeView.class,
          "posix");

  /** Returns the view of attributes in the form {@code [VIEW:]NAMES}. */
  static AttributeView named(ClusterPath path, String attributes) {
    int colon = attributes.indexOf(':');
    String name = colon < 0 ? "basic" : attributes.substring(0, colon);
    if (!NAMES.containsValue(name)) {
      throw new UnsupportedOperationException("OnceFS has no attribute view '" + name + "'");
    }
    return new AttributeView(path, name);
  }

  /** Reads attributes whose names are separated by commas. {@code *} stands for all. */
  Map<String, Object> read(String attributes) throws IOException {
    Map<String, Object> all = readAll();
    List<String> wanted = List.of(attributes.split(",", -1));
    for (String each : wanted) {
      if (!each.equals("*") && !all.containsKey(each)) {
        throw new IllegalArgumentException("'" + name + ":" + each + "' not recognized");
      }
    }
    if (!wanted.contains("*")) {
      all.keySet().retainAll(wanted);
    }
    return all;
  }

  private Map<String, Object> readAll() throws IOException {
    Map<String, Object> all = new HashMap<>();
    if (name.equals("owner")) {
      all.put("owner", getOwner());
      return all;
    }
    BasicFileAttributes file =
        name.equals("posix") ? readAttributes() : new Attributes(path.stat());
    all.put("lastModifiedTime", file.lastModifiedTime());
    all.put("lastAccessTime", file.lastAccessTime());
    all.put("creationTime", file.creationTime());
    all.put("isRegularFile", file.isRegularFile());
    all.put("isDirectory", file.isDirectory());
    all.put("isSymbolicLink", file.isSymbolicLink());
    all.put("isOther", file.isOther());
    all.put("size", file.size());
    all.put("fileKey", file.fileKey());
    if (file instanceof PosixFileAttributes posix) {
      all.put("owner", posix.owner());
      all.put("group", posix.group());
      all.put("permissions", posix.permissions());
    }
    return all;
  }

  void set(String attribute, Object value) throws IOException {
    switch (name + ":" + attribute) {
      case "basic:lastModifiedTime", "posix:lastModifiedTime" ->
          setTimes((FileTime) value, null, null);
      case "owner:owner", "posix:owner" -> setOwner((UserPrincipal) value);
      case "posix:group" -> setGroup((GroupPrincipal) value);
      case "posix:permissions" -> setMode(Modes.of((Set<?>) value));
      default ->
          throw new IllegalArgumentException("OnceFS cannot set '" + name + ":" + attribute + "'");
    }
  }

  @Override
  public PosixFileAttributes readAttributes() throws IOException {
    return Attributes.Posix.read(path);
  }

  /** Ignores the access and creation times, which a copy from another file system passes too. */
  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    if (modified != null) {
      path.run((fs, at) -> fs.setModifiedTime(at, modified.toMillis()));
    }
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    setMode(Modes.of(permissions));
  }

  private void setMode(int mode) throws IOException {
    path.run((fs, at) -> fs.chmod(at, mode));
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return readAttributes().owner();
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    path.run((fs, at) -> fs.chown(at, owner.getName(), ""));
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    path.run((fs, at) -> fs.chown(at, "", group.getName()));
  }
}
