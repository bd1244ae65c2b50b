package io.oncefs.ops.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.Appender;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Retention;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.Transaction;
import io.oncefs.ops.security.ReaderWorld.User;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Everything that {@link ReaderModelTest} does to an input, a cursor and their ancestors. */
final class ReaderChanges {
  private static final Retention WEEK = Retention.ofAge(Duration.ofDays(7));
  private static final int OPEN_TO_ALL = 0b111_111_111;

  /** One change of a path. It throws if the cluster refuses it. */
  interface Action {
    void apply(ReaderChanges changes) throws IOException;
  }

  /** The actions, by the change records or the commands that they send. */
  static final Map<String, Action> ALL = new LinkedHashMap<>();

  static {
    ALL.put("append", c -> c.append(c.path));
    ALL.put(
        "a record that is too long",
        c -> c.fs.append(c.fileAt(), bytes("\n" + "x".repeat(90) + "\n" + c.world.newRecords())));
    ALL.put(
        "a gzip file",
        c -> c.fs.append(c.beside() + ".gz", new byte[] {0x1f, (byte) 0x8b, 8, 0, '\n'}));
    ALL.put("CreateFile", c -> c.append(c.beside()));
    ALL.put(
        "CreateWithAttributes",
        c -> c.append(c.fs.newFile(c.beside()).attribute("k", bytes("v")).create().path()));
    ALL.put(
        "CreateWithMode",
        c -> c.append(c.fs.newFile(c.beside()).mode(0b110_000_000).create().path()));
    ALL.put("MakeDirectory", c -> c.fs.mkdirs(c.beside()));
    ALL.put("PutFile", c -> c.upload(c.fileAt()));
    ALL.put("ReplaceIf", c -> c.fs.replace(c.upload(c.outside()), c.path, c.condition()));
    ALL.put("Rename", ReaderChanges::rename);
    ALL.put("Delete", c -> c.fs.delete(c.path, true));
    ALL.put("DeleteIf", c -> c.fs.delete(c.path, true, c.condition()));
    ALL.put("Undelete", ReaderChanges::undelete);
    ALL.put("Expunge", ReaderChanges::expunge);
    ALL.put("Truncate", ReaderChanges::truncate);
    ALL.put("Trim", c -> c.fs.trim(c.path, c.boundary()));
    ALL.put("Concat", ReaderChanges::concat);
    ALL.put("Clone", c -> c.world.onWrittenAgain(c.fs.clone(c.path, c.beside()).path()));
    ALL.put(
        "CreateSnapshot,DeleteSnapshot",
        c -> c.fs.deleteSnapshot(c.fs.createSnapshot(c.path, c.outside()).path()));
    ALL.put("Touch", c -> c.fs.touch(c.path));
    ALL.put("SetModified", c -> c.fs.setModifiedTime(c.path, 1_000));
    ALL.put("SetAttributes", c -> c.fs.setAttribute(c.path, "k", bytes("v")));
    ALL.put(
        "UpdateAttributes", c -> c.fs.updateAttributes(c.path).removePrefix("k").touch().apply());
    ALL.put("SetReplication,oncefs setrep", c -> c.run("setrep --recursive 1 " + c.path));
    ALL.put("SetRetention", c -> c.fs.setRetention(c.path, WEEK));
    ALL.put("SetPolicy", c -> c.admin.setStoragePolicy(c.path, StoragePolicy.REPLICATED));
    ALL.put("SetFeed", ReaderChanges::feed);
    ALL.put("ChangeLock", ReaderChanges::readUnderHold);
    ALL.put(
        "SetQuota",
        c -> c.admin.setQuota(c.path, c.world.random.nextInt(12) + 1, QuotaInfo.UNLIMITED));
    ALL.put("SetPermission", ReaderChanges::setPermission);
    ALL.put("BeginTransaction,CommitSmallTransaction", c -> c.transact(false, true));
    ALL.put(
        "AddTransactionParts,PrepareTransaction,CommitTransaction", c -> c.transact(true, true));
    ALL.put(
        "BeginAndCommit",
        c -> c.fs.transactions().append(Map.of(c.fileAt(), bytes(c.world.newRecords()))));
    ALL.put("AbortTransaction", c -> c.transact(true, false));
    ALL.put("MirrorChange", ReaderChanges::mirror);
    ALL.put(
        "oncefs chmod",
        c -> c.run("chmod -R " + c.world.any(List.of("777", "755", "700")) + " " + c.path));
    ALL.put("oncefs chown", c -> c.run(c.world.admin, "chown -R " + c.user.name() + " " + c.path));
    ALL.put("oncefs rm", c -> c.run("rm -r --yes " + c.path));
    ALL.put("oncefs cp", ReaderChanges::copyAndRestore);
    ALL.put("oncefs get,oncefs put", ReaderChanges::downloadAndUpload);
    ALL.put("oncefs snapshot restore", ReaderChanges::restoreSnapshot);
    ALL.put("a forged cursor", ReaderChanges::forgeCursor);
  }

  private final ReaderWorld world;
  private final ModelReader reader;
  private final User user;
  private final OnceFs fs;
  private final OnceFs admin;
  private final String path;

  ReaderChanges(ReaderWorld world, ModelReader reader, User user, String path) {
    this.world = world;
    this.reader = reader;
    this.user = user;
    this.fs = user.fs();
    this.admin = world.admin.fs();
    this.path = path;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void run(String line) throws IOException {
    run(user, line);
  }

  private void run(User as, String line) throws IOException {
    world.history.add("  oncefs " + line);
    var result = as.run(line);
    if (result.exit() != 0) {
      throw new IOException(result.err().strip());
    }
  }

  private String outside() {
    return world.root + "/" + world.newName();
  }

  /** Returns a new path in the directory, or beside the file. */
  private String beside() throws IOException {
    return (admin.stat(path).directory() ? path : parent()) + "/" + world.newName();
  }

  private String parent() {
    return path.substring(0, path.lastIndexOf('/'));
  }

  private String fileAt() throws IOException {
    return admin.stat(path).directory() ? beside() : path;
  }

  private FileCondition condition() throws IOException {
    return FileCondition.ifId(admin.stat(path).id());
  }

  private void append(String file) throws IOException {
    try (Appender writer = fs.appender(file.equals(path) ? fileAt() : file).open()) {
      writer.append(bytes(world.newRecords()));
    }
  }

  private String upload(String file) throws IOException {
    String text = world.random.nextBoolean() ? world.newRecords() : world.newRecords().strip();
    return fs.newFile(file).overwrite(true).put(new ByteArrayInputStream(bytes(text))).path();
  }

  /** Lets the producers and the reader go on between two steps of a change. */
  private void meanwhile() throws IOException {
    world.observe();
    reader.produce();
    reader.maybeRead();
  }

  private void rename() throws IOException {
    String other =
        world.random.nextBoolean()
            ? outside()
            : parent() + (path.contains("/.") ? "/." : "/") + world.newName();
    world.history.add("  to " + other);
    fs.rename(path, other);
    meanwhile();
    if (world.random.nextBoolean()) {
      world.history.add("  and back");
      fs.rename(other, path);
    }
  }

  private void undelete() throws IOException {
    fs.delete(path, true);
    meanwhile();
    fs.undelete(path);
  }

  private void expunge() throws IOException {
    fs.delete(path, true);
    meanwhile();
    admin.emptyTrash(world.root);
  }

  /** Returns an offset between two lines. */
  private long boundary() throws IOException {
    long first = admin.stat(path).firstOffset();
    List<Long> offsets = new ArrayList<>(List.of(first));

    Pattern.compile("\n")
        .matcher(SecureCluster.read(admin, path))
        .results()
        .forEach(each -> offsets.add(first + each.end()));
    long offset = world.any(offsets);
    world.history.add("  at " + offset);
    return offset;
  }

  private void truncate() throws IOException {
    FileInfo before = admin.stat(path);
    long length = boundary();
    Map<Long, String> labels = world.labelsOf(before);
    fs.truncate(path, length);
    world.onCut(labels, length);
  }

  private void concat() throws IOException {
    int choice = world.random.nextInt(3);
    String other = choice == 0 && world.isInput(path) ? beside() : outside();
    world.history.add(choice == 2 ? "  finish" : "  with " + other);
    if (choice == 2) {
      fs.finish(path);
    } else if (choice == 1) {
      append(other);
      fs.concat(path, List.of(other));
    } else {
      append(other);
      world.onWrittenAgain(path);
      fs.concat(other, List.of(path));
    }
  }

  private void feed() throws IOException {
    admin.enableFeed(path, WEEK);
    meanwhile();
    admin.disableFeed(path);
  }

  private void setPermission() throws IOException {
    if (world.random.nextBoolean()) {
      admin.chown(path, user.name(), "");
    } else {
      fs.chmod(path, world.any(List.of(0, 0b101_101_101, 0b111_000_000, OPEN_TO_ALL)));
    }
  }

  private void transact(boolean prepares, boolean commits) throws IOException {
    try (Transaction transaction = fs.transaction()) {
      transaction.append(fileAt(), bytes(world.newRecords()));
      if (prepares) {
        transaction.prepare();
        meanwhile();
      }
      if (commits) {
        transaction.commit();
      } else {
        transaction.abort();
      }
    }
  }

  /** Puts a promoted mirror of the directory in its place. */
  private void mirror() throws IOException {
    if (!admin.stat(path).directory()) {
      throw new IOException("only a directory can be mirrored");
    }
    String copy = outside();
    Instant began = Instant.now();
    Mirror mirror = admin.mirrorFrom(admin, path, copy, MirrorOptions.DEFAULT);
    try (mirror) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(SecureCluster.WAIT_SECONDS))
          .until(() ->
              admin.mirrors().stream()
                  .anyMatch(each ->
                      each.path().equals(copy)
                          && each.state() == MirrorInfo.State.FOLLOWING
                          && each.currentAsOf().isAfter(began)));
    }
    admin.promoteMirrorOfStoppedWriters(copy);
    admin.disableFeed(path);
    admin.delete(path, true);
    admin.rename(copy, path);
  }

  private void maybeDelete() throws IOException {
    if (world.random.nextBoolean()) {
      world.history.add("  delete");
      fs.delete(path, true);
      world.observe();
      reader.maybeRead();
    }
  }

  private void copyAndRestore() throws IOException {
    // A clone is recognized only while it has the name and the chunks of a file in the trash.
    reader.catchUp();
    String copy = outside();
    run("cp -r -T " + path + " " + copy);
    meanwhile();
    maybeDelete();
    run("cp -r -T -f " + copy + " " + path);
    world.observe();
    reader.catchUp();
  }

  private void downloadAndUpload() throws IOException {
    String copy = Files.createTempDirectory(world.local, "copy").resolve("tree").toString();
    run("get -r -T " + path + " " + copy);
    world.onWrittenAgain(path);
    meanwhile();
    maybeDelete();
    run("put -r -T -f " + copy + " " + path);
  }

  private void restoreSnapshot() throws IOException {
    String snapshot = world.root + "-" + world.newName();
    admin.createSnapshot(world.root, snapshot);
    try {
      meanwhile();
      maybeDelete();
      if (world.random.nextInt(4) == 0) {
        world.history.add("  expunge");
        admin.emptyTrash(world.root);
        reader.maybeRead();
      }
      run(
          "snapshot restore --force "
              + snapshot
              + path.substring(world.root.length())
              + " "
              + path);
    } finally {
      admin.deleteSnapshot(snapshot);
    }
  }

  /** Bob commits a cursor that also names a file that he may not read. */
  private void forgeCursor() throws IOException {
    reader.catchUp();
    // An idle consumer does not read its cursor, and the forger must not copy a truncated one.
    reader.restart();
    reader.catchUp();
    OnceFs forger = world.bob.fs();
    FileInfo secret =
        world
            .alice
            .fs()
            .newFile(outside())
            .mode(0b110_000_000)
            .put(new ByteArrayInputStream(bytes("secret\n")));
    String text = SecureCluster.read(admin, world.cursor());
    Matcher cluster = Pattern.compile("commit note file (\\w+) ").matcher(text);
    if (!cluster.find()) {
      throw new IOException("there is no cursor to forge");
    }
    String kept =
        text.substring(Math.max(0, text.lastIndexOf("oncefs-cursor ")))
            .replaceAll("(?m)^commit .*\n", "");
    FileInfo forged = forger.newFile(outside()).create();
    String stem = "@bob/consumer/job/" + forged.createdMillis();
    try (Transaction commit = forger.transaction(stem + "-" + forged.id(), 1)) {
      commit.append(
          forged.path(),
          bytes(
              kept.replaceFirst("name .*", "name " + stem)
                  + "at "
                  + cluster.group(1)
                  + " "
                  + secret.id()
                  + " "
                  + secret.id()
                  + " 0 0 0 open /gone\ncommit 1 0\n"));
      commit.commit();
    }
    admin.chmod(world.cursorDirectory, OPEN_TO_ALL);
    forger.replace(forged.path(), world.cursor());
    if (world.random.nextBoolean()) {
      admin.chown(world.cursor(), "alice", "");
    }
    reader.continueAs(world.any(List.of(world.admin, world.alice)));
    reader.catchUp();
  }

  private void readUnderHold() throws IOException {
    admin.locks().hold(path);
    try {
      reader.produce();
      reader.maybeRead();
    } finally {
      admin.locks().release(path);
    }
  }
}
