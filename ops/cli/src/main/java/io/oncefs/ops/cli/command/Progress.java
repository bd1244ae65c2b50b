package io.oncefs.ops.cli.command;

import io.oncefs.common.Printable;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;

/** A progress bar on standard error. It prints nothing unless that is a terminal. */
public final class Progress implements AutoCloseable {
  private static final int MEBIBYTE = 1 << 20;

  private final @Nullable ProgressBar bar;

  private Progress(@Nullable ProgressBar bar) {
    this.bar = bar;
  }

  /**
   * Starts a progress bar.
   *
   * @param total the expected number of bytes, or -1 if it is unknown
   */
  public static Progress ofBytes(String task, long total) {
    if (!Terminal.isInteractive()) {
      return new Progress(null);
    }
    boolean colour = System.getenv("NO_COLOR") == null;
    return new Progress(
        new ProgressBarBuilder()
            .setTaskName(Printable.of(task))
            .setInitialMax(total)
            .setUnit("MiB", MEBIBYTE)
            .setStyle(
                colour ? ProgressBarStyle.COLORFUL_UNICODE_BLOCK : ProgressBarStyle.UNICODE_BLOCK)
            .showSpeed()
            .build());
  }

  public void step(long bytes) {
    if (bar != null) {
      bar.stepBy(bytes);
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
    }
  }
}
