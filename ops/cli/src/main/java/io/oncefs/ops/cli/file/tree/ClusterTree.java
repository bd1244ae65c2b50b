package io.oncefs.ops.cli.file.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.FileBuilder;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.FileSettings;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.NamespaceBatch;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.Retention;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.common.Slice;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.PathFailures.Step;
import io.oncefs.ops.cli.command.Progress;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.transfer.ReadableBytes;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Umasks;
import io.oncefs.ops.cli.file.transfer.Upload;
import io.oncefs.ops.encryption.DecryptionCheck;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The cluster as one end of a copy. */
public final class ClusterTree implements FileTree {
  /** OnceFS has no symbolic links. One is stored as an empty file whose attribute is its target. */
  private static final String LINK = "oncefs.symlink";

  /** The attribute of a directory that an upload of a tree has created. */
  private static final String COPY = "oncefs.copy";

  /** Larger files are not uploaded in batches, which hold their content in memory. */
  private static final int BATCHED_BYTES_MAX = 64 << 10;

  private static final int PRIVATE_DIRECTORY = 0b111_000_000;

  private final OnceFs fs;
  private final boolean cloning;
  private final NewFile newFile;
  private final Metadata metadata;

  /**
   * Uses a client, which the caller closes.
   *
   * @param newFile the settings of the files that are written
   * @param cloning whether a copy within this tree shares the chunks of its source
   */
  public ClusterTree(OnceFs fs, NewFile newFile, boolean cloning) {
    this(fs, newFile, cloning, Metadata.NONE);
  }

  /** Creates a tree with the given handling of metadata, for a copy within the cluster. */
  public ClusterTree(OnceFs fs, NewFile newFile, boolean cloning, Metadata metadata) {
    this.metadata = metadata;
    this.cloning = cloning;
    this.fs = fs;
    this.newFile = newFile;
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public String absolute(String typed) {
    return ClusterPath.normalize(typed);
  }

  @Override
  public Entry stat(String path) throws OnceFsException {
    return entry(fs.stat(path));
  }

  @Override
  public @Nullable Entry find(String path) throws OnceFsException {
    try {
      return stat(path);
    } catch (NotFound absent) {
      return null;
    }
  }

  @Override
  public List<Entry> list(String directory) throws OnceFsException {
    List<Entry> entries = new ArrayList<>();
    for (FileInfo each : fs.list(directory)) {
      entries.add(entry(each));
    }
    return entries;
  }

  private Entry entry(FileInfo info) throws OnceFsException {
    if (info.directory()) {
      return new Entry(info.path(), Kind.DIRECTORY, 0, "");
    }
    if (isCursorOfAnother(info.path())) {
      return new Entry(info.path(), Kind.SPECIAL, 0, "it is the cursor of another user's consumer");
    }
    FileInfo exact = info.lengthExact() ? info : fs.stat(info.path());
    byte[] link = exact.length() == 0 ? fs.attributes(info.path()).get(LINK) : null;
    return link == null
        ? new Entry(
            info.path(), Kind.FILE, ReadableBytes.of(exact), ReadableBytes.trimWarning(exact))
        : new Entry(info.path(), Kind.LINK, 0, new String(link, UTF_8));
  }

  /** Cursors are private, and lie among the files that their consumers read. */
  private boolean isCursorOfAnother(String path) throws OnceFsException {
    try {
      if (ClusterPath.name(ClusterPath.parent(path)).equals(".consumers")) {
        var _ = fs.attributes(path);
      }
      return false;
    } catch (PermissionDenied unreadable) {
      return true;
    }
  }

  @Override
  public InputStream open(String path) throws OnceFsException {
    return fs.open(path);
  }

  @Override
  public int umaskOf(Entry source, boolean guarded) throws OnceFsException {
    String path = source.path();
    return Umasks.ofCluster(
        guarded ? fs.permissions(path) : fs.permissionsForCopy(path, "/"),
        source.kind() == Kind.DIRECTORY);
  }

  @Override
  public boolean narrow(String directory, int umask, boolean empty) throws OnceFsException {
    int mode = umask == 0 ? 0 : fs.permissions(directory).mode();
    if (empty && (mode & umask) != 0) {
      try {
        fs.chmod(directory, mode & ~umask);
        return true;
      } catch (PermissionDenied notOwner) {
        return false;
      }
    }
    return (mode & umask) == 0;
  }

  @Override
  public void makeDirectory(String path) throws OnceFsException {
    fs.mkdirs(path);
  }

  @Override
  public List<Step> makeDirectories(List<String> paths) {
    NamespaceBatch batch = fs.batch();
    List<Step> outcomes = paths.stream().<Step>map(each -> batch.mkdirs(each)::check).toList();
    batch.run();
    return outcomes;
  }

  @Override
  public void makeDirectory(String path, String file) throws OnceFsException {
    fs.create(ClusterPath.child(path, file));
  }

  @Override
  public void deleteAll(String directory, String prefix, String except) throws OnceFsException {
    List<FileInfo> candidates;
    try {
      // A copy leaves at most one file for each of its threads.
      candidates = fs.list(directory, prefix, TreeCopy.THREADS_MAX + 1);
    } catch (NotFound | PermissionDenied unlisted) {
      // A directory may accept files from users who cannot list it.
      return;
    }
    for (FileInfo each : candidates) {
      if (each.name().startsWith(prefix) && !each.name().equals(except)) {
        deleteTemporary(each.path());
      }
    }
  }

  private void deleteTemporary(String path) throws OnceFsException {
    fs.delete(path, true);
    fs.emptyTrash(path);
  }

  @Override
  public void markAsCopy(String directory, String id) throws OnceFsException {
    try {
      fs.setAttribute(directory, COPY, id.getBytes(UTF_8));
    } catch (PermissionDenied unmarked) {
      // A later copy can still recognize the directory by the names in it.
    }
  }

  @Override
  public boolean isMarkedAsCopy(String directory, String id) throws OnceFsException {
    try {
      return Arrays.equals(fs.attributes(directory).get(COPY), id.getBytes(UTF_8));
    } catch (PermissionDenied unknown) {
      return false;
    }
  }

  @Override
  public void write(Transfer transfer, Progress progress) throws IOException, CommandFailure {
    if (transfer.from().equals(this)) {
      copy(transfer, temporaryPath(transfer), progress);
      return;
    }
    Entry source = transfer.source();
    boolean link = source.kind() == Kind.LINK;
    try (InputStream in =
        link ? InputStream.nullInputStream() : transfer.from().open(source.path())) {
      builder(link ? linkTo(source.detail()) : newFile, transfer)
          .put(Streams.reporting(in, progress));
    }
  }

  @Override
  public boolean gainsFromBatch(FileTree from, Entry source) {
    return !from.equals(this) && source.kind() == Kind.FILE && source.bytes() <= BATCHED_BYTES_MAX;
  }

  @Override
  public List<Step> writeAll(List<Transfer> transfers, Progress progress) {
    NamespaceBatch batch = fs.batch();
    List<Step> outcomes = transfers.stream().map(each -> add(batch, each, progress)).toList();
    batch.run();
    return outcomes;
  }

  private Step add(NamespaceBatch batch, Transfer transfer, Progress progress) {
    byte[] content;
    FileBuilder file;
    try (InputStream in = transfer.from().open(transfer.source().path())) {
      file = builder(newFile, transfer);
      content = in.readNBytes(BATCHED_BYTES_MAX + 1);
    } catch (IOException unreadable) {
      return () -> {
        throw unreadable;
      };
    }
    if (content.length > BATCHED_BYTES_MAX) {
      // It has grown since it was listed.
      return () -> write(transfer, progress);
    }
    progress.step(content.length);
    return batch.put(file, content)::check;
  }

  private FileBuilder builder(NewFile file, Transfer transfer) throws IOException {
    return file.withUmask(transfer.umask())
        .at(fs, transfer.target())
        .overwrite(transfer.replace())
        .temporaryPath(temporaryPath(transfer));
  }

  private static String temporaryPath(Transfer transfer) {
    return ClusterPath.child(ClusterPath.parent(transfer.target()), transfer.temporary());
  }

  private static NewFile linkTo(String target) {
    return new NewFile(FileSettings.DEFAULT, Map.of(LINK, target), 0);
  }

  /**
   * Copies within the cluster. The copy gets its source's metadata while it has the temporary name.
   */
  private void copy(Transfer transfer, String temporary, Progress progress)
      throws IOException, CommandFailure {
    String target = transfer.target();
    // Fails on an invalid name before any data is sent.
    var _ = fs.exists(target);
    boolean exempt = metadata.needsExemption(transfer.source().path(), target);
    // The masters collect an abandoned directory only after its entries.
    String staged = exempt ? ClusterPath.child(temporary, ClusterPath.name(temporary)) : temporary;
    try {
      if (exempt) {
        // A clone is as old as its source, so a retention could trim it at once.
        fs.mkdir(temporary, PRIVATE_DIRECTORY);
        fs.setRetention(temporary, Retention.FOREVER);
      }
      fill(staged, transfer, progress);
      metadata.stageFile(transfer.source().path(), staged, target);
      if (transfer.replace()) {
        fs.replace(staged, target);
      } else {
        fs.rename(staged, target);
      }
    } catch (IOException | CommandFailure failed) {
      try {
        deleteTemporary(temporary);
      } catch (OnceFsException leftBehind) {
        failed.addSuppressed(leftBehind);
      }
      throw failed;
    }
    if (exempt) {
      deleteTemporary(temporary);
    }
    if (transfer.replace()) {
      metadata.replacedFile(transfer.source().path(), target);
    }
  }

  private Optional<FilePermissions> replaced(Transfer transfer) throws OnceFsException {
    return transfer.replace() ? NewFile.permissionsAt(fs, transfer.target()) : Optional.empty();
  }

  /** Creates an empty file that is no more open than the transfer's source and target. */
  private void create(NewFile file, String path, Transfer transfer) throws OnceFsException {
    List<FilePermissions> limits = new ArrayList<>(replaced(transfer).stream().toList());
    limits.add(fs.permissionsForCopy(transfer.source().path(), transfer.target()));
    file.create(fs, path, limits);
  }

  private void fill(String path, Transfer transfer, Progress progress)
      throws IOException, CommandFailure {
    Entry source = transfer.source();
    if (cloning && tryClone(source.path(), path)) {
      progress.step(source.bytes());
      if (metadata instanceof RestoredMetadata restored && !restored.keepsWriters(source.path())) {
        fs.finish(path);
      }
      return;
    }
    if (source.kind() == Kind.LINK) {
      create(linkTo(source.detail()), path, transfer);
      return;
    }
    refuseDecryption(transfer);
    try (InputStream in = transfer.from().open(source.path())) {
      create(cloning ? likeSource(source) : newFile, path, transfer);
      long length = Upload.fill(fs, path, in, progress).length();
      // This seals the last chunk, which a quota would otherwise charge at its capacity.
      fs.truncate(path, length);
    }
    copyRecordEnds(source.path(), path);
    if (cloning && metadata instanceof RestoredMetadata) {
      // Unlike a clone, it lacks its writers, which would append their records again.
      fs.finish(path);
    }
  }

  /** Gives a copy that is not a clone the record ends of its source. It lacks the trimmed bytes. */
  private void copyRecordEnds(String source, String copy) throws OnceFsException {
    byte[] value = fs.attributeOfEach(List.of(source), RecordEnds.ATTRIBUTE).get(source);
    if (value == null) {
      return;
    }
    try {
      long trimmed = fs.stat(source).firstOffset();
      List<RecordEnds.End> ends =
          RecordEnds.parse(Slice.of(value)).ends().stream()
              .filter(each -> each.offset() - each.count() >= trimmed)
              .map(each ->
                  new RecordEnds.End(each.offset() - trimmed, each.count(), each.checksum()))
              .toList();
      fs.setAttribute(copy, RecordEnds.ATTRIBUTE, new RecordEnds(ends).value().toBytes());
    } catch (LimitExceeded | NotFound | PermissionDenied unmarked) {
      // The copy has all bytes, so it does not fail for this.
    }
  }

  private void refuseDecryption(Transfer transfer) throws OnceFsException, CommandFailure {
    String refusal = new DecryptionCheck(fs).refusal(transfer.source().path(), transfer.target());
    if (refusal != null) {
      throw new CommandFailure(ExitCode.EXISTS, refusal);
    }
  }

  /** A file that is too large to clone still gets the replication of its source from the start. */
  private NewFile likeSource(Entry source) throws OnceFsException {
    FileInfo file = fs.stat(source.path());
    return new NewFile(
        new FileSettings(file.replication(), file.minimumReplicas(), file.chunkBytes()),
        Map.of(),
        0);
  }

  private boolean tryClone(String from, String to) throws OnceFsException {
    if (!fs.exists(ClusterPath.parent(to))) {
      fs.mkdirs(ClusterPath.parent(to));
    }
    try {
      fs.clone(from, to, CopiedPermissions.MODE_MASK);
      return true;
    } catch (LimitExceeded tooManyExtents) {
      return false;
    }
  }
}
