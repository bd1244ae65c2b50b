package io.oncefs.client;

import io.oncefs.common.WriterId;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configures and opens an {@link Appender}. Settings default to those of the client. A builder is
 * not thread-safe.
 */
public final class AppenderBuilder {
  private final AppenderFactory appenders;
  private final AppenderFactory.Target target;
  private AppenderSettings settings;
  private @Nullable String writer;
  private @Nullable ReusableWriter reused;
  private boolean create = true;
  private boolean marksInUse = true;

  AppenderBuilder(
      AppenderFactory appenders, AppenderFactory.Target target, AppenderSettings settings) {
    this.appenders = appenders;
    this.target = target;
    this.settings = settings;
  }

  /**
   * Sets the writer's name. Opening the file under a name fences the previous appender with that
   * name and continues after its last sequence. Without a name the writer is anonymous and ends
   * with the appender.
   *
   * @param name 1 to 255 bytes in UTF-8, without control characters
   * @throws IllegalArgumentException if the name is invalid
   */
  public AppenderBuilder writer(String name) {
    this.writer = WriterId.named(Objects.requireNonNull(name, "name")).text();
    this.reused = null;
    return this;
  }

  /**
   * Appends as an anonymous writer that earlier appenders may have used, in place of a new or a
   * named one. Opening then asks the file's primary for the writer's last sequence. Like an append,
   * that gives the file an open chunk, and waits for up to the delivery timeout.
   *
   * <p>The appender chooses the sequences, which increase but have gaps. An append with a sequence
   * throws {@link InvalidArgument}. If an earlier appender ended with {@link OutcomeUnknown} and
   * its record arrives late, the first append fails with {@link OutOfSequence}. That record is not
   * written. Close the appender, open another, and repeat the record.
   */
  public AppenderBuilder reuse(ReusableWriter writer) {
    this.reused = Objects.requireNonNull(writer, "writer");
    this.writer = null;
    return this;
  }

  /**
   * Sets how many bytes may be unacknowledged before an append blocks. The default is 64 MiB. Each
   * record counts 128 bytes more than its length, and a larger record is admitted when nothing else
   * is pending. All appenders of a client together are also limited to a quarter of the maximum
   * heap size.
   *
   * @throws IllegalArgumentException if {@code bytes} is less than 1
   */
  public AppenderBuilder maxUnacked(long bytes) {
    settings = settings.withMaxUnacked(bytes);
    return this;
  }

  /**
   * Sets how long a record is retried after it was queued. The default is 2 minutes. After that the
   * append fails with {@link OutcomeUnknown} if it was sent, and otherwise with {@link
   * Unavailable}.
   *
   * @throws IllegalArgumentException if the timeout is not positive or exceeds 30 minutes
   */
  public AppenderBuilder deliveryTimeout(Duration timeout) {
    settings = settings.withDeliveryTimeout(timeout);
    return this;
  }

  /**
   * Sets how long an append waits for buffer space before it throws {@link Unavailable}. The
   * default is 1 minute, and zero means no waiting.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public AppenderBuilder maxBlock(Duration duration) {
    settings = settings.withMaxBlock(duration);
    return this;
  }

  /**
   * Sets whether {@link #open} creates the file and its parent directories if they are missing. The
   * default is true.
   */
  public AppenderBuilder create(boolean create) {
    this.create = create;
    return this;
  }

  /**
   * Sets whether the open appender keeps a retention from {@linkplain Retention#deletesEmptied
   * deleting} its file. The default is true. Pass false for an appender that is only cached.
   */
  public AppenderBuilder marksInUse(boolean marks) {
    this.marksInUse = marks;
    return this;
  }

  /**
   * Opens the appender. A finished file can be opened under a name that it knows, to repeat or
   * resolve earlier appends.
   *
   * @throws NotFound if the file does not exist and is not to be {@linkplain #create created}
   * @throws FileFinished if the file is finished and does not know the writer
   * @throws ReadOnly if the path is in a snapshot
   * @throws QuotaExceeded if a quota has no room for the file, or for the chunk that records a
   *     named writer
   * @throws IsADirectory if the path is a directory
   * @throws WriterExpired if the name was {@linkplain FileWriters#remove removed} from the file
   * @throws LimitExceeded if the name is new and the file has too many writers
   */
  public Appender open() throws OnceFsException {
    Appender appender =
        reused == null
            ? appenders.open(target, create, writer, settings)
            : appenders.reopen(target, create, reused, settings);
    return marksInUse ? appenders.markInUse(appender) : appender;
  }
}
