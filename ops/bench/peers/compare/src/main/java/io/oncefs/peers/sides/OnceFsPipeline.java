package io.oncefs.peers.sides;

import io.oncefs.client.Appender;
import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.InputRecord;
import io.oncefs.client.OnceFs;
import io.oncefs.client.RecordConsumer;
import io.oncefs.client.RecordFormat;
import io.oncefs.peers.worker.Pipelines;
import io.oncefs.peers.worker.Work;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** A named consumer that copies length-prefixed records from one file to another. */
final class OnceFsPipeline implements Pipelines.Pipeline {
  private static final String NAME = "bench";
  private static final int FRAME_BYTES = Integer.BYTES + Work.RECORD_BYTES;

  private final OnceFs fs;
  private final String directory;
  private final String output;
  private final String cursor;
  private final String input;
  private final RecordConsumer consumer;

  OnceFsPipeline(OnceFs fs, String directory, int batchRecords) throws IOException {
    this.fs = fs;
    this.directory = directory;
    this.output = directory + "/out";
    this.input = directory + "/in";
    byte[] frame = framed(Work.content(Work.RECORD_BYTES));
    try (Appender appender = fs.appender(input).open();
        OutputStream out = appender.outputStream()) {
      for (int i = 0; i < Pipelines.INPUT_RECORDS; i++) {
        out.write(frame);
      }
    }
    ConsumerOptions options =
        ConsumerOptions.DEFAULT
            .format(RecordFormat.LENGTH_PREFIXED)
            .maxPollRecords(batchRecords)
            .maxPollBytes(batchRecords * FRAME_BYTES);
    this.consumer = fs.consumer(NAME, input, options);
    this.cursor = fs.consumers().cursorOf(NAME, input, options);
  }

  private static byte[] framed(byte[] value) {
    return ByteBuffer.allocate(FRAME_BYTES).putInt(value.length).put(value).array();
  }

  @Override
  public void rewind() throws IOException {
    fs.consumers().resetToStart(cursor, input);
    consumer.rollBack();
  }

  @Override
  public int copyBatch() throws IOException {
    List<InputRecord> records = consumer.poll(Duration.ofSeconds(1));
    for (InputRecord each : records) {
      consumer.append(output, framed(Pipelines.transform(each.value())));
    }
    return consumer.commit() ? records.size() : 0;
  }

  @Override
  public long delete() throws IOException {
    long records = fs.length(output) / FRAME_BYTES;
    fs.delete(directory, true);
    fs.emptyTrash(directory);
    return records;
  }
}
