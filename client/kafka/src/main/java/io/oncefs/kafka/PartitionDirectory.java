package io.oncefs.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.Appender;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileFinished;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PreconditionFailed;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The chain of files of one Kafka partition, and the attributes of their directory.
 *
 * <p>A file is finished before its successor is created, and the successor is named after the
 * finished file's last sequence. Every task therefore derives the same chain, whatever gaps the
 * offsets have. A zombie task that opens the last file only fences its owner, who opens it again.
 */
final class PartitionDirectory {
  private static final String WRITER = "kafka-connect";
  private static final String OWNER_ATTRIBUTE = "kafka.connector";
  private static final String START_ATTRIBUTE = "kafka.start-offset";
  private static final String FINGERPRINT_ATTRIBUTE = "kafka.fingerprint";
  static final String TOPIC_ID_ATTRIBUTE = "kafka.topic-id";
  private static final String PASSED_ATTRIBUTE = "kafka.passed";
  private static final String EXPIRED_ATTRIBUTE = "kafka.expired";
  private static final int EXPIRED_RANGES_MAX = 100;
  private static final Pattern FINGERPRINT = Pattern.compile("(\\d{1,18}) (\\d{1,18})");
  private static final Pattern NAME =
      Pattern.compile("00\\d{18}\\.(jsonl|envelope\\.jsonl|log|bin)");
  private static final int OFFSET_DIGITS = 20;

  private final OnceFs client;
  private final String path;
  private final Format format;
  private final byte[] owner;

  /** The offset in the name of the file that was opened last. Listings start there. */
  private long baseOffset;

  private long startOffset = -1;
  private @Nullable Fingerprint fingerprint;
  private String topicId = "";

  /** Offsets after the end of the files that were consumed and had nothing to store. */
  private List<OffsetRange> passed = List.of();

  private List<OffsetRange> expired = List.of();

  PartitionDirectory(OnceFs client, SinkConfig config, TopicPartition partition) {
    this.client = client;
    this.path = config.directoryOf(partition);
    this.format = config.format();
    this.owner = config.connectorName().getBytes(UTF_8);
  }

  String path() {
    return path;
  }

  /** Returns the offset at which the consumer must continue, or -1 if the copy has not started. */
  long resumeOffset(Segment last) {
    long end = end(last);
    return passed.stream()
        .filter(each -> each.start() == end)
        .mapToLong(OffsetRange::end)
        .findAny()
        .orElse(end);
  }

  private long end(Segment last) {
    return last.nextOffset() > 0 ? last.nextOffset() : startOffset;
  }

  /** Records where the copy starts, which the name of the first file does not say. */
  void saveStartOffset(long offset) throws OnceFsException {
    save(START_ATTRIBUTE, Long.toString(offset));
    startOffset = offset;
  }

  /**
   * Records that there is nothing to store between the end of the files and a later offset. This
   * applies only while the files end where they do now.
   */
  void savePassed(Segment last, long offset) throws OnceFsException {
    List<OffsetRange> range = List.of(new OffsetRange(end(last), offset));
    save(PASSED_ATTRIBUTE, OffsetRange.format(range));
    passed = range;
  }

  /** Records offsets that expired before they were copied. Returns false if they were known. */
  boolean saveExpired(OffsetRange range) throws OnceFsException {
    List<OffsetRange> all = range.union(expired);
    if (all.equals(expired)) {
      return false;
    }
    List<OffsetRange> newest =
        all.subList(Math.max(0, all.size() - EXPIRED_RANGES_MAX), all.size());
    save(EXPIRED_ATTRIBUTE, OffsetRange.format(newest));
    expired = newest;
    return true;
  }

  /** Returns Kafka's id of the topic that the files hold; empty if it is not recorded yet. */
  String topicId() {
    return topicId;
  }

  void saveTopicId(String id) throws OnceFsException {
    save(TOPIC_ID_ATTRIBUTE, id);
    topicId = id;
  }

  @Nullable Fingerprint fingerprint() {
    return fingerprint;
  }

  void saveFingerprint(Fingerprint taken) throws OnceFsException {
    save(FINGERPRINT_ATTRIBUTE, taken.offset() + " " + taken.timestamp());
    fingerprint = taken;
  }

  /**
   * Opens the last file and fences its previous writer. Creates the next file first if the last one
   * is finished.
   */
  Segment openLast() throws OnceFsException {
    claim();
    FileInfo created = null;
    while (true) {
      FileInfo last = findLast(baseOffset);
      if (last == null && baseOffset > 0) {
        last = findLast(0);
      }
      if (last == null && startOffset >= 0) {
        throw new ConnectException(
            "cannot tell where to resume, because all files of "
                + path
                + " were removed; restore the last one, or delete the directory to continue at the"
                + " consumer's offset");
      }
      if (created != null && last != null && created.id() != last.id()) {
        // A zombie task can recreate a file that was finished and removed while it was paused.
        deleteIfEmpty(created);
      }
      long successor = 0;
      if (last != null) {
        Segment segment = open(last);
        if (segment == null) {
          continue;
        } else if (!last.finished()) {
          return segment;
        }
        segment.abort();
        successor = segment.nextOffset();
      }
      created = create(successor);
    }
  }

  /** Makes the next task continue at a later offset, by starting a file with that name. */
  void skipTo(long offset) throws OnceFsException {
    if (!client.exists(path)) {
      return;
    }
    Segment last = openLast();
    last.abort();
    long resume = last.nextOffset();
    if (offset < resume) {
      throw new ConnectException(
          path
              + " continues at offset "
              + resume
              + ", so it cannot go back to "
              + offset
              + "; use a new directory to copy records again");
    }
    client.removeAttribute(path, PASSED_ATTRIBUTE);
    if (resume == 0) {
      saveStartOffset(offset);
    }
    if (offset > resume) {
      create(offset);
      if (!deleteIfEmpty(last.file())) {
        client.finish(last.file().path());
      }
    }
  }

  /** Two connectors in one directory would each skip the offsets that the other has written. */
  private void claim() throws OnceFsException {
    if (!client.exists(path)) {
      client.mkdirs(path);
    }
    Map<String, byte[]> attributes = client.attributes(path);
    byte[] claimed = attributes.get(OWNER_ATTRIBUTE);
    if (claimed == null) {
      client.setAttribute(path, OWNER_ATTRIBUTE, owner);
    } else if (!Arrays.equals(claimed, owner)) {
      throw new ConnectException(
          path
              + " belongs to another connector; use another directory, or take it over with"
              + " `oncefs attr rm "
              + path
              + " "
              + OWNER_ATTRIBUTE
              + "`");
    }
    String start = text(attributes, START_ATTRIBUTE);
    startOffset = start.matches("\\d{1,18}") ? Long.parseLong(start) : -1;
    Matcher saved = FINGERPRINT.matcher(text(attributes, FINGERPRINT_ATTRIBUTE));
    fingerprint =
        saved.matches()
            ? new Fingerprint(Long.parseLong(saved.group(1)), Long.parseLong(saved.group(2)))
            : null;
    topicId = text(attributes, TOPIC_ID_ATTRIBUTE);
    passed = OffsetRange.parse(text(attributes, PASSED_ATTRIBUTE));
    expired = OffsetRange.parse(text(attributes, EXPIRED_ATTRIBUTE));
  }

  private static String text(Map<String, byte[]> attributes, String name) {
    return new String(attributes.getOrDefault(name, new byte[0]), UTF_8);
  }

  private void save(String attribute, String text) throws OnceFsException {
    client.setAttribute(path, attribute, text.getBytes(UTF_8));
  }

  private @Nullable FileInfo findLast(long from) throws OnceFsException {
    FileInfo last = null;
    List<FileInfo> page = client.list(path, digits(from), Integer.MAX_VALUE);
    while (!page.isEmpty()) {
      for (FileInfo each : page) {
        if (NAME.matcher(each.name()).matches()) {
          if (!each.name().substring(OFFSET_DIGITS).equals(format.extension())) {
            throw new ConnectException(
                each.path()
                    + " is not in the format "
                    + format.setting()
                    + "; use another directory for another format");
          }
          last = each;
        }
      }
      page = client.list(path, page.get(page.size() - 1).name(), Integer.MAX_VALUE);
    }
    return last;
  }

  /** Returns null if the file was finished after it was listed. */
  private @Nullable Segment open(FileInfo listed) throws OnceFsException {
    Appender appender;
    try {
      appender = client.appender(listed.id()).writer(WRITER).open();
    } catch (FileFinished unknownWriter) {
      if (listed.finished()) {
        throw foreign(listed);
      }
      return null;
    }
    Segment segment = null;
    try {
      FileInfo file = client.stat(listed.id());
      if (file.finished() == listed.finished()) {
        // Only the listed length is certain to exclude the appends of a later writer.
        if (appender.lastSequence() == 0 && (listed.finished() || listed.length() > 0)) {
          throw foreign(listed);
        }
        baseOffset = Long.parseLong(listed.name().substring(0, OFFSET_DIGITS));
        segment = new Segment(file, baseOffset, appender);
      }
      return segment;
    } finally {
      if (segment == null) {
        appender.abort();
      }
    }
  }

  private static ConnectException foreign(FileInfo file) {
    return new ConnectException(
        "cannot tell where to resume, because the connector did not write "
            + file.path()
            + "; to have its records written again, replace it with an empty file that belongs to"
            + " the connector's user");
  }

  private @Nullable FileInfo create(long offset) throws OnceFsException {
    try {
      return client
          .newFile(path + "/" + digits(offset) + format.extension())
          .parents(false)
          .create();
    } catch (AlreadyExists byAnotherTask) {
      return null;
    }
  }

  private boolean deleteIfEmpty(FileInfo file) throws OnceFsException {
    try {
      client.delete(file.path(), false, FileCondition.ifIdAndLength(file.id(), 0));
      return true;
    } catch (PreconditionFailed | NotFound used) {
      return false;
    }
  }

  private static String digits(long offset) {
    return String.format(Locale.ROOT, "%020d", offset);
  }
}
