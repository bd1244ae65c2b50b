package io.oncefs.flink.source;

import io.oncefs.client.InputRecord;
import java.io.IOException;
import java.io.Serializable;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.util.Collector;
import org.apache.flink.util.UserCodeClassLoader;

/** Turns records into the elements of a stream. */
interface RecordDecoder<T> extends Serializable {
  default void open(SourceReaderContext context) throws Exception {}

  void emit(InputRecord record, SourceOutput<T> output) throws IOException;

  TypeInformation<T> type();

  /** Emits each record with its path and offset. */
  record Whole() implements RecordDecoder<FileRecord> {
    @Override
    public void emit(InputRecord record, SourceOutput<FileRecord> output) {
      output.collect(new FileRecord(record.path(), record.offset(), record.value()));
    }

    @Override
    public TypeInformation<FileRecord> type() {
      return TypeInformation.of(FileRecord.class);
    }
  }

  /** Emits what a schema makes of each value. */
  record Values<T>(DeserializationSchema<T> schema) implements RecordDecoder<T> {
    @Override
    public void open(SourceReaderContext context) throws Exception {
      schema.open(
          new DeserializationSchema.InitializationContext() {
            @Override
            public MetricGroup getMetricGroup() {
              return context.metricGroup().addGroup("deserializer");
            }

            @Override
            public UserCodeClassLoader getUserCodeClassLoader() {
              return context.getUserCodeClassLoader();
            }
          });
    }

    @Override
    public void emit(InputRecord record, SourceOutput<T> output) throws IOException {
      try {
        schema.deserialize(
            record.value(),
            new Collector<>() {
              @Override
              public void collect(T element) {
                output.collect(element);
              }

              @Override
              public void close() {}
            });
      } catch (IOException failed) {
        throw new IOException("cannot deserialize the " + record, failed);
      }
    }

    @Override
    public TypeInformation<T> type() {
      return schema.getProducedType();
    }
  }
}
