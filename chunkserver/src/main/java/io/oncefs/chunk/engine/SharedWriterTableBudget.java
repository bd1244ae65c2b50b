package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.context.WriterTableBudget;
import io.oncefs.chunk.core.context.WriterTableLimits;
import java.util.concurrent.atomic.AtomicLong;

/** The writer table budget that all shards of a server share. */
public final class SharedWriterTableBudget implements WriterTableBudget {
  private final WriterTableLimits limits;
  private final AtomicLong used = new AtomicLong();

  public SharedWriterTableBudget(WriterTableLimits limits) {
    this.limits = limits;
  }

  @Override
  public void add(long bytes) {
    used.addAndGet(bytes);
  }

  @Override
  public WriterTableLimits limits() {
    return limits;
  }

  @Override
  public boolean hasRoom(long bytes) {
    return bytes <= limits.smallBytes() || used.get() + bytes <= limits.bytesMax();
  }

  @Override
  public boolean isExceeded() {
    return used.get() > limits.bytesMax();
  }

  @Override
  public boolean isFarExceeded() {
    return used.get() > limits.bytesMax() + limits.bytesMax() / 2;
  }

  /** Whether more than three quarters are in use. */
  @Override
  public boolean isTight() {
    return used.get() > limits.bytesMax() - limits.bytesMax() / 4;
  }

  public long usedBytes() {
    return used.get();
  }
}
